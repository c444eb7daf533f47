// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/undo_staleness.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "txn/merge/undo_history.h"

namespace braid::merge::undo {
namespace {

/// Adds the undos on the branch of `side` that `other` lacks. Most merges end with the first seek.
Status add_own_undos(const history::AncestryIndex& index, const manifest::Branch& side,
                     const manifest::Branch& other, Commits& undos) {
  const history::Lineage own = history::lineage_of(side);
  if (own.empty() || own.front().branch == manifest::kMainIncarnation) return Unit{};
  const auto [branch, head] = own.front();
  BRAID_ASSIGN(const bool has_any, index.has_marks(table::MarkKind::kOmitted, {}, branch));
  if (!has_any) return Unit{};
  BRAID_ASSIGN(const Position shared, index.newest(history::lineage_of(other), branch));
  BRAID_ASSIGN(const auto marks,
               index.marks(table::MarkKind::kOmitted, {}, 0, {branch, shared, head}));
  for (const table::Mark& mark : marks) undos.push_back(mark.place.position);
  return Unit{};
}

class StalenessCheck {
 public:
  StalenessCheck(const history::Store& store, const history::CommitView& target, Position source,
                 Commits undos)
      : graph_(store, *target.root),
        versions_(graph_, target),
        heads_{{{}, target.branch.head->position, source}},
        undos_(std::move(undos)) {}

  Result<bool> is_stale() {
    BRAID_ASSIGN(const Divergence sides, graph_.diverge({heads_[kOurs]}, heads_[kTheirs], {}));
    BRAID_ASSIGN(const bool ours_is_overtaken, overtakes(sides.brought, sides.own));
    BRAID_ASSIGN(const bool theirs_is_overtaken, overtakes(sides.own, sides.brought));
    if ((!ours_is_overtaken && !theirs_is_overtaken) || sides.bases.size() != 1) return false;
    heads_[kBase] = sides.bases.front();
    // For kBase, the history with the omissions of both sides. For a side, with its own.
    for (const Side side : {kBase, kOurs, kTheirs}) {
      const Commits starts =
          side == kBase ? Commits{heads_[kOurs], heads_[kTheirs]} : Commits{heads_[side]};
      const Position floor =
          side == kBase ? std::ranges::min(undos_) : scopes_.front().window().begin()->first;
      BRAID_ASSIGN(Scope scope, Scope::of_undos(graph_, starts, undos_, floor));
      scopes_.push_back(std::move(scope));
      History& history = histories_.emplace_back(scopes_.back(), versions_, false);
      if (side == kBase) BRAID_TRY(history.find_affected());
      for (const auto& entry : histories_[kBase].tracks()) BRAID_TRY(history.track(entry.first));
      BRAID_TRY(history.find_steps());
    }
    for (const auto& entry : histories_[kBase].tracks()) {
      BRAID_ASSIGN(const bool differs, is_stale_row(entry.first));
      if (differs) return true;
    }
    return false;
  }

 private:
  /// Whether `side` has one of the undos, and `other` a commit that can hide what it repeats.
  Result<bool> overtakes(const Commits& other, const Commits& side) {
    if (std::ranges::find_first_of(side, undos_) == side.end()) return false;
    for (const Position position : other) {
      BRAID_ASSIGN(const Commit* const commit, graph_.at(position));
      if (commit->is_merge() || commit->is_undo()) return true;
    }
    return false;
  }

  /// It leaves out the rows that someone has decided about, or must in this merge.
  Result<bool> is_stale_row(const RowKey& key) {
    Sides<MaybeRow> recorded;
    Sides<MaybeRow> computed;
    for (const Side side : {kBase, kOurs, kTheirs}) {
      BRAID_ASSIGN(recorded[side], versions_.row(heads_[side], key));
      BRAID_ASSIGN(Sides<MaybeRow> rows, histories_[kBase].recompute(key, kAfter, heads_[side]));
      if (rows[kOurs] != rows[kTheirs]) return false;
      computed[side] = std::move(rows[kOurs]);
      if (side == kBase) continue;
      BRAID_ASSIGN(rows, histories_[side].recompute(key, kAfter, heads_[side]));
      if (rows[kOurs] != recorded[side]) return false;
    }
    const RowSteps steps(versions_, key.table, kOurs);
    const schema::RecordType* const type = versions_.type(key.table).record;
    bool is_disputed = false;
    const MaybeRow merged = steps.merge(std::move(recorded), type, is_disputed);
    const MaybeRow wanted = steps.merge(std::move(computed), type, is_disputed);
    return !is_disputed && !steps.are_alike(merged, wanted);
  }

  CommitGraph graph_;
  Versions versions_;
  Sides<Position> heads_;
  Commits undos_;
  std::deque<Scope> scopes_;
  std::deque<History> histories_;
};

}  // namespace

Status check_merged_undos(const history::Store& store, const history::CommitView& target,
                          MergePlan& plan) {
  if (plan.result.outcome == MergeResult::Outcome::kFastForward) return Unit{};
  const manifest::Branch& source = plan.commit->merge->fork;
  const history::AncestryIndex index(store, *target.root);
  Commits undos;
  BRAID_TRY(add_own_undos(index, source, target.branch, undos));
  BRAID_TRY(add_own_undos(index, target.branch, source, undos));
  if (undos.empty() || !target.branch.head) return Unit{};
  const Result<bool> is_stale =
      StalenessCheck(store, target, source.head->position, undos).is_stale();
  if (is_stale && !*is_stale) return Unit{};
  if (!is_stale) {
    if (!is_obstacle(is_stale.error()) && is_stale.error().code() != ErrorCode::resource_limit)
      return is_stale.error();
    plan.result.warnings.push_back(
        "a revert on one side may take back what the other side has repeated since; that cannot "
        "be checked: " +
        is_stale.error().message());
    return Unit{};
  }
  BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store.log, undos.front()));
  return Error(ErrorCode::precondition_failed,
               "a revert is out of date: the other side has since merged or reverted work on the "
               "same rows")
      .with("reason", "stale_revert")
      .with("commit", links.meta.id.to_string())
      .with("remedy",
            "make the revert again on a new branch; to keep this branch, revert that commit on it, "
            "merge the other side into it, and repeat the first revert");
}

}  // namespace braid::merge::undo
