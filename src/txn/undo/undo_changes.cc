// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_changes.h"

#include <algorithm>
#include <utility>

#include "storage/table/large_values.h"
#include "storage/table/plan_binder.h"
#include "txn/merge/draft.h"
#include "txn/undo/missed_rows.h"
#include "txn/undo/undo_losers.h"
#include "txn/write/working_memory.h"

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
      : scope_(scope),
        versions_(versions),
        history_(scope, versions, has_whole_rows),
        missed_(scope, versions) {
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

  /// The undone undo after which nothing has written or found the row. Null if there is none.
  const Commit* last_undone_undo(const Track& track) const {
    if (!scope_.names_one_commit() || track.toggled.empty()) return nullptr;
    const Position last = std::ranges::max(track.toggled);
    const Step& step = *scope_.find(last);
    const auto is_later = [&](const Found& found) { return found.at.position > last; };
    const bool is_last = (track.steps.empty() || track.steps.back() <= last) &&
                         std::ranges::none_of(track.findings, is_later);
    return is_last && step.commit->is_undo() && step.is_omitted[kAfter] ? step.commit : nullptr;
  }

  // What distinguishes the head from the history before this undo are the resolutions of earlier
  // ones. They are applied to the result like a later commit.
  Result<Sides<MaybeRow>> results_of(const RowKey& key, const Track& track, const MaybeRow& head) {
    Stages<Sides<MaybeRow>> rows;
    BRAID_ASSIGN(rows[kAfter], history_.recompute(key, kAfter, scope_.head()));
    // The contests of the restored history were decided before that undo.
    if (const Commit* const undo = last_undone_undo(track);
        undo != nullptr && rows[kAfter][kOurs] != rows[kAfter][kTheirs]) {
      BRAID_ASSIGN(const MaybeRow earlier, versions_.row(undo->parent, key));
      return Sides<MaybeRow>{MaybeRow(), earlier, earlier};
    }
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

  /// Everyone uses an index or a constraint, so it stays unless the request names its commit.
  bool is_shared(const table::RowImage& declaration) const {
    return !scope_.names_one_commit() && versions_.declaration(declaration.values.front()).kind !=
                                             schema::NamedDeclaration::Kind::load;
  }

  /// The first rows stay whole, so that a small undo needs no files.
  void replace_by_patch(const RowKey& key, const table::RowImage& head, RowOutcome& outcome) const {
    constexpr std::uint64_t kLargeRowBytes = 1'024;
    const history::Store& store = versions_.graph().store();
    const MaybeRow& result = outcome.rows[kOurs];
    if (key.table == kDeclarations || changes_declarations_ || !result ||
        result != outcome.rows[kTheirs] || !outcome.doubts.empty() ||
        (memory_of(head) < kLargeRowBytes && !table::has_references(head)) ||
        changes_.memory.bytes() < write::working_bytes(store) / 16)
      return;
    const schema::TypeRef type = versions_.type(key.table);
    const schema::Bindings& plan = versions_.head().image.schema().bindings();
    if (!type.is_edge && table::changes_bound_values(plan, *type.record, head, *result)) return;
    outcome.patch = Patch::between(store, type, head, *result);
    if (outcome.patch) outcome.rows = {};
  }

  Status add_outcome(const RowKey& key, const Track& track) {
    BRAID_ASSIGN(const MaybeRow head, versions_.row(scope_.head(), key));
    RowOutcome outcome;
    BRAID_ASSIGN(outcome.rows, results_of(key, track, head));
    if (key.table == kDeclarations && head && is_shared(*head)) {
      for (const Side winner : {kOurs, kTheirs}) {
        if (!outcome.rows[winner]) outcome.rows[winner] = head;
      }
    }
    if (key.table != kDeclarations && !head && outcome.rows[kOurs] && !track.toggled.empty()) {
      BRAID_ASSIGN(const bool is_unwanted, missed_.is_missed(key.table, *outcome.rows[kOurs],
                                                             std::ranges::max(track.toggled)));
      if (is_unwanted) outcome.rows[kOurs].reset();
      outcome.is_restored = !is_unwanted;
    }
    changes_declarations_ =
        changes_declarations_ || (key.table == kDeclarations &&
                                  (outcome.rows[kOurs] != head || outcome.rows[kTheirs] != head));
    std::ranges::set_difference(track.doubts[kAfter], track.doubts[kBefore],
                                std::inserter(outcome.doubts, outcome.doubts.end()));
    if (outcome.rows[kOurs] != outcome.rows[kTheirs] || !outcome.doubts.empty()) {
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
    if (head) replace_by_patch(key, *head, outcome);
    std::uint64_t bytes =
        2 * sizeof(outcome) + key.id.size() + outcome.replays.size() * sizeof(table::Replay);
    for (const MaybeRow& row : outcome.rows) bytes += row ? memory_of(*row) : 0;
    if (outcome.patch) bytes += memory_of(outcome.patch->values);
    changes_.rows.emplace(key, std::move(outcome));
    return changes_.memory.grow(bytes);
  }

  const Scope& scope_;
  Versions& versions_;
  History history_;
  MissedRows missed_;
  Changes changes_;
  /// The declarations are the first rows, so it is known before the others.
  bool changes_declarations_ = false;
};

}  // namespace

Result<MaybeRow> Changes::result(Versions& versions, const RowKey& key, Side winner) const {
  const RowOutcome& outcome = rows.at(key);
  if (!outcome.patch) return outcome.rows[winner];
  BRAID_ASSIGN(MaybeRow row, versions.row(versions.head().branch.head->position, key));
  if (row) row = outcome.patch->applied_to(versions.type(key.table), *std::move(row));
  return row;
}

Result<Changes> compute_changes(const Scope& scope, Versions& versions, bool has_whole_rows) {
  return ChangeFinder(scope, versions, has_whole_rows).run();
}

}  // namespace braid::merge::undo
