// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merge_plan.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <utility>

#include "base/util/references.h"
#include "storage/table/row_hash.h"
#include "txn/commit/marks_record.h"
#include "txn/history/carried_marks.h"
#include "txn/history/earlier_marks.h"
#include "txn/merge/bulk_writer.h"
#include "txn/merge/later_writes.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/three_way.h"
#include "txn/merge/virtual_base.h"

namespace braid::merge {
namespace {

std::optional<CommitId> id_of_revision(const history::Revision& commit) {
  return commit ? std::optional(commit->id) : std::nullopt;
}

/// Whether the source is only a fast-forward to the target's own head. Merging that back would add
/// nothing, and two branches that merge each other would never be up to date.
Result<bool> is_own_head(const history::Store& store, const manifest::CommitRef& source,
                         const history::Revision& head) {
  BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store, source.position));
  return links.is_fast_forward && links.parents.back() == head;
}

/// Whether the source has a footprint that the target lacks.
Result<bool> has_own_writes(const history::Store& store, const history::CommitView& target,
                            const manifest::Branch& source) {
  const history::AncestryIndex index(store, *target.root);
  const history::Reach ours(index, target.branch);
  bool has_any = false;
  const auto visit = [&](const table::Mark& mark) -> Status {
    BRAID_ASSIGN(const table::CommitFootprint footprint, table::decode_footprint(mark.detail));
    has_any = has_any || (footprint.idle_after && !footprint.empty());
    return Unit{};
  };
  BRAID_TRY(history::Reach(index, source).visit_footprints(&ours, {}, visit));
  return has_any;
}

Error base_error(const Error& error) {
  const std::string* const commit = error.detail("commit");
  if (error.code() != ErrorCode::history_reclaimed || commit == nullptr) return error;
  return Error(ErrorCode::history_reclaimed, "cleanup has removed the merge base")
      .with("commit", *commit)
      .with("remedy", "<@cherry-pick|cherry-pick the commits of the source> instead"_refs);
}

/// Whether theirs wrote too much for a merge in memory. If so, other merges may go on meanwhile.
Result<bool> begin_if_large(const history::Store& store, const MergeInputs& commits,
                            const PlanContext& context) {
  for (const MergeInput* const base : commits.bases) {
    BRAID_ASSIGN(
        const bool is_large,
        history::WrittenRows::exceed(store, *commits.ours->commits().front()->root,
                                     *base->commits().front(), *commits.theirs->commits().front(),
                                     context.small.rows_max, context.small.bytes_max));
    if (is_large && context.lock != nullptr) context.lock->release();
    if (is_large) return true;
  }
  return false;
}

/// `base`: the commit that the result names as its base.
Result<MergePlan> completed(MergePlan plan, const history::Revision& base,
                            const history::CommitView& theirs, const PlanContext& context) {
  plan.result.outcome =
      plan.commit ? MergeResult::Outcome::kMerged : MergeResult::Outcome::kConflicts;
  plan.result.base = id_of_revision(base);
  plan.result.source = id_of_revision(theirs.branch.head);
  if (!plan.commit) return plan;
  plan.result.changes = plan.commit->rows.totals;
  if (plan.commit->bulk != nullptr && context.lock == nullptr) {
    BRAID_ASSIGN(plan.result.changes, count_merge(*plan.commit->bulk));
  }
  return plan;
}

/// Two heads and all that their merge reads. A bulk merge keeps it until its commit.
class MergedHeads {
 public:
  MergedHeads(const history::Store& store, const history::CommitView& ours,
              const history::CommitView& theirs, const manifest::Branch& source)
      : source_(source),
        ours_(ours),
        theirs_(theirs),
        lineages_{{{}, history::lineage_of(ours.branch), history::lineage_of(theirs.branch)}},
        index_(store, *ours.root),
        changes_(store, *ours.root),
        joined_(index_, changes_),
        bases_(index_, changes_,
               has_additive_rule(ours_.schema()) || has_additive_rule(theirs_.schema())) {}

  Result<MergePlan> plan(const std::vector<manifest::CommitRef>& bases, const Decisions& decisions,
                         const PlanContext& context, FindCorrection find_correction,
                         bool has_commits) {
    BRAID_ASSIGN(std::vector<table::Mark> marks, index_.first_marks());
    Result<BaseVersions> opened = bases_.open(bases);
    if (!opened) return base_error(opened.error());
    BRAID_TRY(history::index_unshared_commits(index_, ours_.commits().front()->branch,
                                              theirs_.commits().front()->branch));
    const MergeInputs commits{*std::move(opened), &ours_, &theirs_};
    BRAID_ASSIGN(const SideHistory history, history_of(commits, context));
    BRAID_TRY(joined_.find(commits, history.is_large));
    MergeInputs inputs;
    BRAID_ASSIGN(inputs.bases, bases_.merge(joined_));
    BRAID_ASSIGN(inputs.ours, joined_.rename(ours_, kOurs));
    BRAID_ASSIGN(inputs.theirs, joined_.rename(theirs_, kTheirs));
    BRAID_ASSIGN(const RowCorrection correction, find_correction(index_.store(), commits, history));
    BRAID_ASSIGN(ThreeWayResult merged,
                 three_way({std::move(inputs), changes_, history, &joined_, &correction}, decisions,
                           context));
    // Only a plan that will be committed has a lock.
    if (merged.plan.commit && context.lock != nullptr && has_commits) {
      BRAID_TRY(append_merge_marks(merged, marks));
      std::ranges::move(marks, std::back_inserter(merged.plan.commit->marks));
    }
    return std::move(merged.plan);
  }

 private:
  Result<SideHistory> history_of(const MergeInputs& commits, const PlanContext& context) const {
    SideHistory history;
    history.writes[kOurs].emplace(index_, ours_.commits().front()->branch);
    history.writes[kTheirs].emplace(index_, source_);
    BRAID_ASSIGN(history.is_large, begin_if_large(index_.store(), commits, context));
    std::vector<history::Lineage> bases;
    for (const MergeInput* const base : commits.bases)
      bases.push_back(history::lineage_of(base->commits().front()->branch));
    if (bases.front() == lineages_[kOurs]) return history;  // ours has changed nothing
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(history.marks[side], history::SideMarks::of(index_, lineages_[side], bases));
    }
    return history;
  }

  Status append_merge_marks(const ThreeWayResult& merged, std::vector<table::Mark>& marks) const {
    const history::Lineage& source = lineages_[kTheirs];
    const history::Lineage& target = lineages_[kOurs];
    BRAID_ASSIGN(history::CarriedMarks carried,
                 history::carried_marks(index_, source, target, theirs_.image()));
    for (table::Mark& mark : carried.marks) {
      const auto table = merged.their_tables.find(mark.table);
      if (table == merged.their_tables.end()) continue;
      mark.table = table->second;
      marks.push_back(std::move(mark));
    }
    std::ranges::move(carried.of_commits, std::back_inserter(marks));
    BRAID_ASSIGN(auto brought, index_.brought_by(source, target));
    std::ranges::move(brought, std::back_inserter(marks));
    marks.push_back(
        history::MergeFacts{.source = source.front(),
                            .first_parent = target.empty() ? Position{} : target.front().position,
                            .is_clean = merged.is_clean,
                            .lists_deletions = carried.lists_deletions}
            .mark());
    return Unit{};
  }

  manifest::Branch source_;
  CommitInput ours_;
  CommitInput theirs_;
  Sides<history::Lineage> lineages_;
  history::AncestryIndex index_;
  SideChanges changes_;
  JoinedInputs joined_;
  VirtualBases bases_;
};

/// To pick a pick or a merge is also to pick what that applied.
Result<std::vector<table::Mark>> replay_marks(const history::Store& store,
                                              const table::Replay& replay,
                                              const ThreeWayResult& merged) {
  if (merged.changed_numbers.empty()) return std::vector<table::Mark>();
  std::string for_all = table::replayed_item(replay);
  std::map<std::uint64_t, std::string> by_row;
  if (replay.commit) {
    BRAID_ASSIGN(const log::Record record, log::read_one(store.log, replay.commit.position));
    BRAID_ASSIGN(const auto marks, commit::marks_of(record));
    for (const table::Mark& mark : marks) {
      if (mark.kind == table::MarkKind::kMerged)
        for_all += table::replayed_item({mark.origin, replay.is_revert});
      if (mark.kind != table::MarkKind::kReplayed) continue;
      for (const table::Replay& earlier : table::replays_in(mark.detail)) {
        (mark.row == 0 ? for_all : by_row[mark.row]) +=
            table::replayed_item({earlier.commit, earlier.is_revert != replay.is_revert});
      }
    }
  }
  const std::uint64_t salt = table::content_hash_salt(store.graph);
  table::MarkCollector marks;
  for (const auto& [table, id] : merged.changed_numbers) {
    const std::uint64_t row = id.empty() ? 0 : table::row_mark_hash(salt, id);
    marks.add({table::MarkKind::kReplayed, table, row, {}, for_all + by_row[row]});
  }
  return std::move(marks).take();
}

}  // namespace

Result<MergePlan> plan_merge_of(const history::Store& store, const history::CommitView& target,
                                const history::Revision& source, const manifest::Branch* branch,
                                const Decisions& decisions, const PlanContext& context,
                                FindCorrection find_correction) {
  const manifest::Root& root = *target.root;
  // A source that has expired may have been merged already.
  const Result<history::CommitView> theirs = history::view_of(store, root, source);
  BRAID_ASSIGN(const auto bases,
               theirs ? history::merge_bases(store, root, target.branch, theirs->branch)
                      : history::merge_bases(store, target.branch.head, source));
  const history::Revision base = bases.empty() ? history::Revision() : bases.front();
  bool is_up_to_date = base == source;
  if (source && !is_up_to_date && base == target.branch.head) {
    BRAID_ASSIGN(is_up_to_date, is_own_head(store, *source, base));
  }
  if (branch == nullptr && theirs) branch = &theirs->branch;
  BRAID_ASSIGN(const bool has_writes, is_up_to_date&& theirs
                                          ? has_own_writes(store, target, *branch)
                                          : Result<bool>(!is_up_to_date));
  if (!has_writes)
    return MergePlan{{.base = id_of_revision(base), .source = id_of_revision(source)},
                     PlannedCommit{}};
  if (!theirs) return theirs.error();
  const auto heads = std::make_shared<MergedHeads>(store, target, *theirs, *branch);
  BRAID_ASSIGN(MergePlan plan,
               heads->plan(bases, decisions, context, find_correction, !is_up_to_date));
  BRAID_ASSIGN(plan, completed(std::move(plan), base, *theirs, context));
  if (!plan.commit) return plan;
  plan.commit->fits_writes = std::bind_front(
      &LaterWrites::leave_plan_intact,
      std::make_shared<LaterWrites>(store, target, *branch, theirs->image.schema()));
  if (is_up_to_date) {  // the source has only idle writes, so this is one too unless it restores
                        // rows
    if (plan.result.changes.empty()) plan.result.outcome = MergeResult::Outcome::kAlreadyUpToDate;
    plan.commit->marks.push_back(
        {.kind = table::MarkKind::kFootprint, .detail = encode(table::CommitFootprint())});
    return plan;
  }
  if (base == target.branch.head && plan.commit->joined.empty())
    plan.result.outcome = MergeResult::Outcome::kFastForward;
  if (plan.commit->bulk != nullptr) plan.commit->bases = heads;
  plan.commit->merge = commit::MergeSource{theirs->branch, base, {}};
  plan.commit->fits_head = [&store, source,
                            bases](const history::CommitView& head) -> Result<bool> {
    BRAID_ASSIGN(const auto present, history::merge_bases(store, head.branch.head, source));
    return present == bases;
  };
  return plan;
}

Result<MergePlan> plan_replay(const history::Store& store, const history::CommitView& target,
                              const history::CommitView& from, const history::CommitView& to,
                              const table::Replay& replay, const Decisions& decisions,
                              const PlanContext& context) {
  const CommitInput base(from);
  const CommitInput ours(target);
  const CommitInput theirs(to);
  const MergeInputs commits{{&base}, &ours, &theirs};
  history::AncestryIndex index(store, *target.root);
  for (const history::CommitView* const side : {&target, &to})
    BRAID_TRY(history::index_unshared_commits(index, side->branch, from.branch));
  SideChanges changes(store, *target.root);
  SideHistory history{.replay = replay};
  BRAID_ASSIGN(history.is_large, begin_if_large(store, commits, context));
  BRAID_ASSIGN(history.marks[kOurs],
               history::SideMarks::of(index, history::lineage_of(target.branch), {}));
  JoinedInputs joined(index, changes);
  BRAID_TRY(joined.find(commits, history.is_large, /*is_replay=*/true));
  MergeInputs inputs = commits;
  BRAID_ASSIGN(inputs.bases.front(), joined.rename(base, kBase));
  BRAID_ASSIGN(inputs.ours, joined.rename(ours, kOurs));
  BRAID_ASSIGN(inputs.theirs, joined.rename(theirs, kTheirs));
  BRAID_ASSIGN(ThreeWayResult merged,
               three_way({inputs, changes, history, &joined}, decisions, context));
  if (merged.plan.commit) {
    BRAID_ASSIGN(merged.plan.commit->marks, replay_marks(store, replay, merged));
  }
  return completed(std::move(merged.plan), from.branch.head, to, context);
}

}  // namespace braid::merge
