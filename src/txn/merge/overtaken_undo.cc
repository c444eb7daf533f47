// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/overtaken_undo.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "base/util/references.h"
#include "txn/merge/undo_exactness.h"
#include "txn/merge/undo_history.h"

namespace braid::merge::undo {
namespace {

using table::MarkKind;

Result<bool> has_undo(const history::SideMarks& side) {
  BRAID_ASSIGN(const bool has_own, side.has_commit_with(MarkKind::kOmitted));
  return has_own ? Result<bool>(true) : side.has_commit_with(MarkKind::kBroughtUndo);
}

/// Only a merge or an undo can hide that a side has repeated the undone work.
Result<bool> may_be_overtaken(const history::SideMarks& ours, const history::SideMarks& theirs) {
  BRAID_ASSIGN(const bool theirs_has_undo, has_undo(theirs));
  BRAID_ASSIGN(const bool theirs_has_merge, theirs.has_commit_with(MarkKind::kMerged));
  if (!theirs_has_undo && !theirs_has_merge) return false;
  BRAID_ASSIGN(const bool ours_has_undo, has_undo(ours));
  if (ours_has_undo || !theirs_has_undo) return ours_has_undo;
  return ours.has_commit_with(MarkKind::kMerged);
}

class Overtaking {
 public:
  Overtaking(const history::Store& store, const history::CommitView& target, Position source)
      : graph_(store, *target.root),
        versions_(graph_, target),
        memory_(graph_.store()),
        heads_{{{}, {target.branch.head->position}, {source}}} {}

  Result<std::map<RowKey, MaybeRow>> run() && {
    BRAID_ASSIGN(const Divergence sides,
                 graph_.diverge(heads_[kOurs], heads_[kTheirs].front(), {}));
    heads_[kBase] = sides.bases;
    Commits undos;
    for (const Commits* const side : {&sides.own, &sides.brought}) {
      for (const Position position : *side) {
        BRAID_ASSIGN(const Commit* const commit, graph_.at(position));
        if (commit->is_undo()) undos.push_back(position);
      }
    }
    if (undos.empty()) return std::move(rows_);
    // For kBase, the history with the omissions of both sides. For a side, with its own.
    for (const Side side : {kBase, kOurs, kTheirs}) {
      const Commits starts =
          side == kBase ? Commits{heads_[kOurs].front(), heads_[kTheirs].front()} : heads_[side];
      const Position floor =
          side == kBase ? std::ranges::min(undos) : scopes_.front().window().begin()->first;
      BRAID_ASSIGN(Scope scope, Scope::of_undos(graph_, starts, undos, floor));
      scopes_.push_back(std::move(scope));
      History& history = histories_.emplace_back(scopes_.back(), versions_, false);
      if (side == kBase) BRAID_TRY(history.find_affected());
      for (const auto& entry : histories_[kBase].tracks()) BRAID_TRY(history.track(entry.first));
      BRAID_TRY(history.find_steps());
    }
    for (const auto& entry : histories_[kBase].tracks()) BRAID_TRY(add_if_overtaken(entry.first));
    return std::move(rows_);
  }

 private:
  /// It leaves out the rows that someone has decided about, or must in this merge.
  Status add_if_overtaken(const RowKey& key) {
    Sides<MaybeRow> recorded;
    Sides<MaybeRow> computed;
    for (const Side side : {kBase, kOurs, kTheirs}) {
      BRAID_ASSIGN(recorded[side], histories_[kBase].recorded(key, heads_[side]));
      BRAID_ASSIGN(Sides<MaybeRow> rows, histories_[kBase].recompute(key, kAfter, heads_[side]));
      if (rows[kOurs] != rows[kTheirs]) return Unit{};
      computed[side] = std::move(rows[kOurs]);
      if (side == kBase) continue;
      BRAID_ASSIGN(rows, histories_[side].recompute(key, kAfter, heads_[side]));
      if (rows[kOurs] != recorded[side]) return Unit{};
    }
    const RowSteps steps(versions_, key.table, kOurs);
    const schema::RecordType* const type = versions_.type(key.table).record;
    bool is_disputed = false;
    const MaybeRow merged = steps.merge(std::move(recorded), type, is_disputed);
    MaybeRow wanted = steps.merge(std::move(computed), type, is_disputed);
    if (is_disputed || steps.are_alike(merged, wanted)) return Unit{};
    BRAID_TRY(memory_.grow(2 * sizeof(RowKey) + (wanted ? memory_of(*wanted) : 0)));
    rows_.emplace(key, std::move(wanted));
    return Unit{};
  }

  CommitGraph graph_;
  Versions versions_;
  history::Charge memory_;
  Sides<Commits> heads_;
  std::deque<Scope> scopes_;
  std::deque<History> histories_;
  std::map<RowKey, MaybeRow> rows_;
};

/// Whether only one side has undos, and the other has written none of their rows.
Result<bool> is_undo_undisturbed(const history::Store& store, const history::CommitView& target,
                                 Position source) {
  CommitGraph graph(store, *target.root);
  Versions versions(graph, target);
  BRAID_ASSIGN(const Divergence sides, graph.diverge({target.branch.head->position}, source, {}));
  Sides<std::vector<const Commit*>> undos;
  Sides<std::vector<const Commit*>> writers;
  for (const Side side : {kOurs, kTheirs}) {
    for (const Position position : side == kOurs ? sides.own : sides.brought) {
      BRAID_ASSIGN(const Commit* const commit, graph.at(position));
      if (!commit->joined.empty()) return false;  // one row may have several ids
      if (commit->is_undo()) undos[side].push_back(commit);
      if (!commit->is_merge()) writers[side].push_back(commit);
    }
  }
  if (!undos[kOurs].empty() && !undos[kTheirs].empty()) return false;
  const Side undoing = undos[kOurs].empty() ? kTheirs : kOurs;
  return are_disjoint(versions, undos[undoing], writers[opposite(undoing)]);
}

bool has_same_columns(const schema::RecordType& one, const schema::RecordType& other) {
  return std::ranges::equal(one.properties, other.properties, {}, &schema::Property::id,
                            &schema::Property::id);
}

}  // namespace

Result<OvertakenRows> find_overtaken_rows(const history::Store& store, const MergeInputs& commits,
                                          const SideHistory& history) {
  const auto& [base, ours, theirs] = history.marks;
  if (!ours || !theirs) return OvertakenRows();
  BRAID_ASSIGN(const bool may_be, may_be_overtaken(*ours, *theirs));
  if (!may_be) return OvertakenRows();
  const history::CommitView& target = *commits.ours->commits().front();
  const Position source = commits.theirs->commits().front()->branch.head->position;
  auto rows = Overtaking(store, target, source).run();
  if (rows) return OvertakenRows{.rows = *std::move(rows)};
  if (!prevents_recomputing(rows.error())) return rows.error();
  const Result<bool> is_undisturbed = is_undo_undisturbed(store, target, source);
  if (!is_undisturbed && !prevents_recomputing(is_undisturbed.error()))
    return is_undisturbed.error();
  if (is_undisturbed && *is_undisturbed) return OvertakenRows();
  return cannot_recompute(rows.error(),
                          "a revert on one side may take back what the other side has repeated, "
                          "and that cannot be checked",
                          "make the source's change again on a new branch of the target, with "
                          "\"<@revert>\", \"<@cherry-pick>\" or a statement"_refs);
}

Status correct_overtaken_rows(const OvertakenRows& overtaken, const CorrectedSides& sides,
                              bool has_joins, Draft& draft) {
  for (const auto& [key, wanted] : overtaken.rows) {
    const auto found = sides.tables.find(key.table);
    if (found == sides.tables.end() && key.table != kDeclarations) continue;  // it is dropped
    if (found == sides.tables.end() || has_joins ||
        !has_same_columns(*found->second.type().record,
                          *found->second.slot().types[kOurs].record)) {
      return Error(ErrorCode::precondition_failed,
                   "a revert on one side takes back what the other side has repeated, and this "
                   "merge also joins rows or changes their schema")
          .with("reason", "stale_revert")
          .with("remedy", "revert the revert, merge, and then repeat the first revert");
    }
    const RowFacts* const facts = found->second.facts(key.id);
    if (facts != nullptr && (facts->is_recreated || facts->repeats_a_commit)) continue;
    BRAID_ASSIGN(Draft::Row* const row, draft.row(key.table, key.id));
    row->after = wanted;
  }
  return Unit{};
}

}  // namespace braid::merge::undo
