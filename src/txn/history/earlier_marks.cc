// SPDX-License-Identifier: Apache-2.0
#include "txn/history/earlier_marks.h"

#include <algorithm>
#include <map>

#include "txn/commit/marks_record.h"
#include "txn/commit/record.h"
#include "txn/history/branches.h"
#include "txn/history/carried_marks.h"

namespace braid::history {
namespace {

class EarlierCommits {
 public:
  explicit EarlierCommits(AncestryIndex& index) : index_(index), store_(index.store()) {}

  /// Remembers where branches began, and the commits that lack their marks.
  Status note(const log::Record& record) {
    const auto has = [&](state::SectionTag tag) {
      return std::ranges::count(record.sections, state::number_of(tag), &log::Section::tag) > 0;
    };
    if (record.type == state::number_of(state::RecordType::branch_changed)) {
      BRAID_ASSIGN(const auto request, commit::decode_branch_changed(record, store_.graph));
      forks_[request.change.branch.incarnation] = request.change.branch.forks;
    } else if (!has(state::SectionTag::marks) &&
               (has(state::SectionTag::merge) || has(state::SectionTag::joined))) {
      unindexed_.push_back(record.position);
    }
    return store_.step_commit();
  }

  Status index_all(const MarkSink& sink) {
    for (const Position position : unindexed_) {
      BRAID_ASSIGN(const std::vector<table::Mark> marks, marks_of_commit(position));
      index_.add(marks);
      if (sink) BRAID_TRY(sink(marks));
    }
    return Unit{};
  }

 private:
  Lineage lineage_before(const CommitLinks& links) const {
    manifest::Branch branch;
    branch.incarnation = links.meta.branch;
    branch.head = links.first_parent();
    if (const auto known = forks_.find(branch.incarnation); known != forks_.end()) {
      branch.forks = known->second;
    } else if (const auto found =
                   manifest::branch_or_ancestor(index_.root().branches, branch.incarnation)) {
      branch.forks = found->forks;
    }
    return lineage_of(branch);
  }

  Status add_merge(const CommitLinks& links, const commit::MergeSource& merged,
                   std::vector<table::Mark>& marks) const {
    const Lineage source = lineage_of(merged.fork);
    const Lineage target = lineage_before(links);
    const Result<CommitView> view = view_of(store_, index_.root(), merged.fork.head);
    if (!view && view.error().code() != ErrorCode::history_reclaimed) return view.error();
    BRAID_ASSIGN(const CarriedMarks carried,
                 carried_marks(index_, source, target, view ? &view->image : nullptr));
    BRAID_ASSIGN(const auto brought, index_.brought_by(source, target));
    marks.insert(marks.end(), carried.marks.begin(), carried.marks.end());
    marks.insert(marks.end(), brought.begin(), brought.end());
    marks.push_back(
        MergeFacts{.source = source.front(),
                   .first_parent = target.empty() ? Position{} : target.front().position,
                   .lists_deletions = view && carried.lists_deletions}
            .mark());
    return Unit{};
  }

  Result<std::vector<table::Mark>> marks_of_commit(Position position) const {
    BRAID_ASSIGN(const log::Record record, log::read_one(store_.log, position));
    BRAID_ASSIGN(const CommitLinks links, links_of(record));
    BRAID_ASSIGN(const auto joined, commit::joined_rows_of(record));
    std::vector<table::Mark> marks = commit::marks_of_joins(
        joined, index_.root().catalogs->schema_at(links.meta.catalog), store_.graph);
    if (!marks.empty()) marks.push_back({table::MarkKind::kJoined});
    if (const std::string* const body =
            record.section(state::number_of(state::SectionTag::merge))) {
      BRAID_ASSIGN(const commit::MergeSource merged, commit::decode_merge_source(*body));
      BRAID_TRY(add_merge(links, merged, marks));
    }
    for (table::Mark& mark : marks) {
      mark.place = {links.meta.branch, position};
      mark.id.clear();
    }
    return marks;
  }

  AncestryIndex& index_;
  const Store& store_;
  std::map<BranchIncarnation, std::vector<manifest::Fork>> forks_;
  std::vector<Position> unindexed_;
};

}  // namespace

Status index_commits_after(AncestryIndex& index, Position after, const MarkSink& sink) {
  BRAID_ASSIGN(const Position covered, index.covered_after());
  if (covered <= after) return Unit{};
  const log::CommitLog& log = index.store().log;
  const Position first = std::max(after.next(), log.first());
  const Position last = std::min(covered, index.root().position);
  EarlierCommits commits(index);
  if (first <= last)
    BRAID_TRY(
        log.read(first, last, [&](const log::Record& record) { return commits.note(record); }));
  BRAID_TRY(commits.index_all(sink));
  const std::vector<table::Mark> coverage{
      {.kind = table::MarkKind::kCovered, .place = {manifest::kMainIncarnation, after}}};
  index.add(coverage);
  return sink ? sink(coverage) : Unit{};
}

Status index_unshared_commits(AncestryIndex& index, const manifest::Branch& one,
                              const manifest::Branch& other) {
  BRAID_ASSIGN(const bool is_covered, index.covers(lineage_of(one), lineage_of(other)));
  if (is_covered) return Unit{};
  Position lowest = index.root().position;
  const auto note = [&](const Ancestor& own) {
    if (own.links.meta.parents.empty()) lowest = {};
    for (const manifest::CommitRef& parent : own.links.parents)
      lowest = std::min(lowest, parent.position);
    return true;
  };
  BRAID_TRY(visit_own_commits(index.store(), one.head, other.head, note));
  BRAID_TRY(visit_own_commits(index.store(), other.head, one.head, note));
  return index_commits_after(index, lowest);
}

}  // namespace braid::history
