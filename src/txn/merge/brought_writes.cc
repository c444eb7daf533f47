// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/brought_writes.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/table/row_hash.h"
#include "txn/commit/marks_record.h"
#include "txn/history/ancestry.h"
#include "txn/history/history.h"
#include "txn/history/picks.h"
#include "txn/history/reach.h"

namespace braid::merge {
namespace {

Status visit_own_idle_writes(const history::Store& store, const manifest::Root& root,
                             const manifest::Branch& source, const manifest::Branch& target,
                             const std::function<Status(Position)>& visit) {
  const history::AncestryIndex index(store, root);
  const history::Reach ours(index, target);
  const auto each = [&](const table::Mark& mark) -> Status {
    BRAID_ASSIGN(const table::CommitFootprint footprint, table::decode_footprint(mark.detail));
    return footprint.idle_after && !footprint.empty() ? visit(mark.origin.position)
                                                      : Status(Unit{});
  };
  return history::Reach(index, source).visit_footprints(&ours, {}, each);
}

/// Nullopt if the graph has no commit with this id.
Result<history::Revision> commit_with_id(const manifest::Root& root, const CommitId& id) {
  Result<history::Revision> found = history::find_by_prefix(root, id.to_string());
  if (!found && found.error().code() == ErrorCode::not_found) return history::Revision();
  return found;
}

class BroughtSubjects {
 public:
  BroughtSubjects(const history::Store& store, const manifest::Root& root)
      : store_(store), root_(root) {}

  Result<std::set<std::string>> of(const manifest::Branch& source,
                                   const manifest::Branch& target) && {
    BRAID_TRY(add_commits(source.head, target.head));
    while (!picked_.empty()) {
      const CommitId id = picked_.back();
      picked_.pop_back();
      BRAID_TRY(add_picked(id));
    }
    BRAID_TRY(visit_own_idle_writes(store_, root_, source, target,
                                    [this](Position at) { return add_idle_write(at); }));
    return std::move(subjects_);
  }

 private:
  static std::string subject_of(const CommitId& id) {
    return domain::subject_of(domain::SubjectKind::kCommit,
                              std::string(id.ulid.bytes.begin(), id.ulid.bytes.end()));
  }

  /// A retraction has the purpose that it retracts. A decision on it is none on that work.
  void add_purpose(const commit::BatchContext& context, bool is_undo = false) {
    if (!context.purpose || context.purpose->empty()) return;
    const std::string_view separator = is_undo ? "u\n" : "\n";
    const base::Digest digest = base::sha256(
        {std::to_string(table::content_hash_salt(store_.graph)), separator, *context.purpose});
    subjects_.insert(domain::subject_of(domain::SubjectKind::kPurpose, base::as_view(digest)));
  }

  /// The purpose of a merge describes no work of its own.
  void add_commit(const history::ReadCommit& read, const history::CommitLinks& links,
                  bool is_undo) {
    if (!subjects_.insert(subject_of(links.meta.id)).second) return;
    const commit::BatchContext& context = read.commit.batch.context;
    if (!read.commit.transaction || !read.commit.transaction->revision.merge)
      add_purpose(context, is_undo);
    if (const auto picked = history::traced_pick(context.trace_id.value_or("")))
      picked_.push_back(*picked);
  }

  Status add_commits(const history::Revision& head, const history::Revision& known) {
    const auto add = [this](history::Ancestor& own) -> Result<bool> {
      BRAID_ASSIGN(const std::vector<table::Mark> marks, commit::marks_of(own.record));
      const bool is_undo =
          std::ranges::count(marks, table::MarkKind::kOmitted, &table::Mark::kind) > 0;
      BRAID_ASSIGN(const history::ReadCommit read,
                   history::as_commit(store_, std::move(own.record)));
      add_commit(read, own.links, is_undo);
      return true;
    };
    return history::visit_own_commits(store_, head, known, add);
  }

  /// To pick a merge is also to pick what that brought.
  Status add_picked(const CommitId& id) {
    BRAID_ASSIGN(const history::Revision found, commit_with_id(root_, id));
    if (!found) {
      subjects_.insert(subject_of(id));
      return Unit{};
    }
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store_, found->position));
    return add_commits(found, links.first_parent());
  }

  Status add_idle_write(Position position) {
    BRAID_TRY(store_.step_commit());
    std::string identity;
    base::put_big_endian(identity, position.value);
    subjects_.insert(domain::subject_of(domain::SubjectKind::kIdleWrite, identity));
    BRAID_ASSIGN(const log::Record record, log::read_one(store_.log, position));
    BRAID_ASSIGN(const commit::CommitRecord decoded, commit::decode_commit(record, store_.graph));
    add_purpose(decoded.batch.context);
    return Unit{};
  }

  const history::Store& store_;
  const manifest::Root& root_;
  std::set<std::string> subjects_;
  std::vector<CommitId> picked_;
};

bool is_subject_kind(std::string_view subject, domain::SubjectKind kind) {
  return subject.front() == static_cast<char>(kind);
}

CommitId commit_of_subject(std::string_view subject) {
  CommitId id;
  std::ranges::copy(subject.substr(1), id.ulid.bytes.begin());
  return id;
}

/// Whether rebases of a clone have made the commit `later` of `first`. The graph has each step.
Result<bool> is_rebased_from(const manifest::Root& root, const CommitId& later, CommitId first) {
  for (;;) {
    first = history::id_of_rebased(first);
    if (first == later) return true;
    BRAID_ASSIGN(const history::Revision step, commit_with_id(root, first));
    if (!step) return false;
  }
}

Result<bool> is_same_subject(const manifest::Root& root, std::string_view one,
                             std::string_view other) {
  if (one == other) return true;
  BRAID_ASSIGN(const bool is_later,
               is_rebased_from(root, commit_of_subject(one), commit_of_subject(other)));
  if (is_later) return true;
  return is_rebased_from(root, commit_of_subject(other), commit_of_subject(one));
}

/// Visits the stored subjects that an open request brings.
Status visit_brought_objected(const history::Store& store, const manifest::Root& root,
                              const commit::DomainView& entries,
                              const domain::StoredRequest& request,
                              const std::function<Status(const domain::ObjectedSubject&)>& visit) {
  BRAID_ASSIGN(const std::uint64_t count, domain::objection_count(entries));
  if (count == 0) return Unit{};
  BRAID_ASSIGN(const auto subjects,
               BroughtSubjects(store, root)
                   .of(*root.branch(request.source_branch), *root.branch(request.target_branch)));
  for (const std::string_view subject : subjects) {
    const auto each = [&](const domain::ObjectedSubject& stored) -> Status {
      BRAID_ASSIGN(const bool is_same, is_same_subject(root, subject, stored.subject));
      return is_same ? visit(stored) : Status(Unit{});
    };
    const bool is_commit = is_subject_kind(subject, domain::SubjectKind::kCommit);
    BRAID_TRY(domain::visit_objected(
        entries, is_commit ? subject.substr(0, 1 + history::kPickKeptBytes) : subject, each));
  }
  return Unit{};
}

}  // namespace

Result<bool> brings_idle_writes(const history::Store& store, const manifest::Root& root,
                                const manifest::Branch& source, const manifest::Branch& target) {
  bool has_any = false;
  BRAID_TRY(visit_own_idle_writes(store, root, source, target, [&](Position /*at*/) -> Status {
    has_any = true;
    return Unit{};
  }));
  return has_any;
}

Result<Value> subjects_argument(const history::Store& store, const manifest::Root& root,
                                const manifest::Branch& source, const manifest::Branch& target,
                                domain::Objection objection) {
  BRAID_ASSIGN(const auto subjects, BroughtSubjects(store, root).of(source, target));
  std::string bytes;
  for (const std::string& each : subjects) {
    if (objection != domain::Objection::kTouched ||
        !is_subject_kind(each, domain::SubjectKind::kPurpose))
      bytes += each;
  }
  return Value(Blob{std::move(bytes)});
}

Result<std::optional<domain::Objection>> standing_objection(const history::Store& store,
                                                            const manifest::Root& root,
                                                            const domain::StoredRequest& request) {
  using domain::Objection;
  if (std::ranges::count(request.reviews, review::Verdict::kReject, &review::Review::verdict) > 0)
    return std::optional(Objection::kRejected);
  const commit::DomainView entries(root.view(), review::kDomain, root.position);
  BRAID_ASSIGN(std::optional<Objection> found, domain::objection_to(entries, request.number));
  if (found) return found;
  const auto note = [&](const domain::ObjectedSubject& each) -> Status {
    if (found) return Unit{};
    BRAID_ASSIGN(found, domain::objection_to(entries, each.number));
    if (found == Objection::kTouched &&
        is_subject_kind(each.subject, domain::SubjectKind::kPurpose))
      found.reset();  // the rejection that stored it is withdrawn
    return Unit{};
  };
  BRAID_TRY(visit_brought_objected(store, root, entries, request, note));
  return found;
}

Result<std::string> lifted_purposes(const history::Store& store, const manifest::Root& root,
                                    const domain::StoredRequest& request, bool has_approval) {
  const commit::DomainView entries(root.view(), review::kDomain, root.position);
  std::string keys;
  const auto add = [&](const domain::ObjectedSubject& each) -> Status {
    if (!is_subject_kind(each.subject, domain::SubjectKind::kPurpose)) return Unit{};
    BRAID_ASSIGN(const domain::StoredRequest other, domain::read_request(entries, each.number));
    if (has_approval || other.target_branch == request.target_branch) keys += each.key;
    return Unit{};
  };
  BRAID_TRY(visit_brought_objected(store, root, entries, request, add));
  return keys;
}

}  // namespace braid::merge
