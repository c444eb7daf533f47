// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/undo_changes.h"

#include <algorithm>
#include <array>
#include <utility>

#include "txn/merge/draft.h"
#include "txn/merge/undo_losers.h"

namespace braid::merge::undo {
namespace {

/// Gives both winners the side that the head has taken, wherever an earlier undo had a conflict.
void keep_earlier_choices(schema::TypeRef type, MaybeRow head, Stages<Sides<MaybeRow>>& rows) {
  Sides<MaybeRow>& before = rows[kBefore];
  if (before[kOurs] == before[kTheirs]) return;
  if (!before[kOurs] || !before[kTheirs] || !head) {
    const Side taken = before[kOurs].has_value() == head.has_value() ? kOurs : kTheirs;
    for (Sides<MaybeRow>& stage : rows) stage[opposite(taken)] = stage[taken];
    return;
  }
  const std::vector<MaybeRow*> versions{&head, &before[kOurs], &before[kTheirs],
                                        &rows[kAfter][kOurs], &rows[kAfter][kTheirs]};
  const RowCells row(type, versions);
  for (const Cell& cell : row.cells()) {
    if (same_cell(*before[kOurs], *before[kTheirs], cell)) continue;
    const Side taken = same_cell(*head, *before[kTheirs], cell) ? kTheirs : kOurs;
    for (Sides<MaybeRow>& stage : rows) {
      if (stage[kOurs] && stage[kTheirs]) copy_cell(*stage[taken], *stage[opposite(taken)], cell);
    }
  }
  for (MaybeRow* const version : versions) row.restore(*version);
}

class ChangeFinder {
 public:
  ChangeFinder(const Scope& scope, Versions& versions, bool has_whole_rows)
      : scope_(scope), versions_(versions), history_(scope, versions, has_whole_rows) {
    changes_.memory = history::Charge(versions.graph().store());
  }

  Result<Changes> run() && {
    BRAID_TRY(history_.find_affected());
    Losers losers(history_);
    bool has_earlier_undo = false;
    for (const auto& [position, step] : scope_.window()) {
      if (step.is_recomputed) BRAID_TRY(losers.add_merge(step));
      has_earlier_undo = has_earlier_undo || step.commit->is_undo();
    }
    BRAID_ASSIGN(const auto endpoints, has_earlier_undo ? track_endpoints() : std::set<RowKey>());
    BRAID_TRY(history_.find_steps());
    BRAID_TRY(losers.release());
    for (const auto& [key, track] : history_.tracks()) {
      if (track.is_affected) BRAID_TRY(add_outcome(key, track));
      if (!track.has_earlier_undo || !endpoints.contains(key)) continue;
      BRAID_ASSIGN(const Sides<MaybeRow> rows, history_.recompute(key, kAfter, scope_.head()));
      if (!rows[kOurs] && !rows[kTheirs]) changes_.kept_for_edges.insert(key);
    }
    return std::move(changes_);
  }

 private:
  Result<std::set<RowKey>> track_endpoints() {
    const schema::Schema& types = versions_.head().image.schema();
    std::set<RowKey> nodes;
    for (const auto& [key, track] : history_.tracks()) {
      const schema::TypeRef type = versions_.type(key.table);
      if (!track.is_affected || !type.is_edge) continue;
      BRAID_ASSIGN(const MaybeRow edge, versions_.row(scope_.head(), key));
      if (!edge) continue;
      nodes.insert({end_table(types, type, state::Direction::kOut), edge->src});
      nodes.insert({end_table(types, type, state::Direction::kIn), edge->dst});
    }
    for (const RowKey& node : nodes) BRAID_TRY(history_.track(node));
    return nodes;
  }

  /// Whether the row is as an undo left it that is now undone itself, with its resolutions.
  Result<bool> is_from_undone_undo(const RowKey& key, const Track& track, const MaybeRow& head) {
    for (const Position writer : track.toggled) {
      const Step& step = *scope_.find(writer);
      if (!step.commit->is_undo() || !step.is_omitted[kAfter]) continue;
      BRAID_ASSIGN(const MaybeRow left, versions_.row(writer, key));
      if (left == head) return true;
    }
    return false;
  }

  // What distinguishes the head from the history before this undo are the resolutions of earlier
  // ones. They are applied to the result like a later commit.
  Result<Sides<MaybeRow>> results_of(const RowKey& key, const Track& track, const MaybeRow& head) {
    Stages<Sides<MaybeRow>> rows;
    BRAID_ASSIGN(rows[kAfter], history_.recompute(key, kAfter, scope_.head()));
    if (!track.has_earlier_undo) return std::move(rows[kAfter]);
    BRAID_ASSIGN(rows[kBefore], history_.recompute(key, kBefore, scope_.head()));
    if (rows[kAfter][kOurs] == rows[kAfter][kTheirs]) {
      BRAID_ASSIGN(const bool is_undone, is_from_undone_undo(key, track, head));
      if (is_undone) return std::move(rows[kAfter]);
    }
    keep_earlier_choices(versions_.type(key.table), head, rows);
    Sides<MaybeRow> results;
    for (const Side winner : {kOurs, kTheirs}) {
      const MaybeRow& before = rows[kBefore][winner];
      results[winner] = RowSteps(versions_, key.table, winner)
                            .apply(before, head, std::move(rows[kAfter][winner]));
    }
    return results;
  }

  Status add_outcome(const RowKey& key, const Track& track) {
    BRAID_ASSIGN(const MaybeRow head, versions_.row(scope_.head(), key));
    RowOutcome outcome;
    BRAID_ASSIGN(outcome.rows, results_of(key, track, head));
    if (outcome.rows[kOurs] != outcome.rows[kTheirs]) {
      Result<MaybeRow> left =
          track.toggled.empty() ? MaybeRow() : versions_.row(std::ranges::max(track.toggled), key);
      if (!left && left.error().code() != ErrorCode::history_reclaimed) return left.error();
      if (left) outcome.rows[kBase] = *std::move(left);
    }
    for (const Position writer : track.toggled) {
      const Step& step = *scope_.find(writer);
      if (!step.commit->is_merge())
        outcome.replays.push_back({{step.commit->branch, writer}, step.is_omitted[kAfter]});
    }
    std::uint64_t bytes =
        2 * sizeof(outcome) + key.id.size() + outcome.replays.size() * sizeof(table::Replay);
    for (const MaybeRow& row : outcome.rows) bytes += row ? memory_of(*row) : 0;
    changes_.rows.emplace(key, std::move(outcome));
    return changes_.memory.grow(bytes);
  }

  const Scope& scope_;
  Versions& versions_;
  History history_;
  Changes changes_;
};

}  // namespace

Result<Changes> compute_changes(const Scope& scope, Versions& versions, bool has_whole_rows) {
  return ChangeFinder(scope, versions, has_whole_rows).run();
}

}  // namespace braid::merge::undo
