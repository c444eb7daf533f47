// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/overtaken_undo.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <utility>

#include "base/util/references.h"
#include "txn/undo/undo_exactness.h"
#include "txn/undo/undo_history.h"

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
      if (side != kBase) history.copy_joins(histories_[kBase]);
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
    const MaybeRow merged = steps.merge(recorded, type, is_disputed);
    MaybeRow wanted = steps.merge(computed, type, is_disputed);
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

/// The commits of the two sides that write rows, except merges.
struct SideCommits {
  /// Only one side has undos, and the other has written none of their rows.
  bool is_undisturbed = false;
  bool has_joins = false;
  Sides<std::set<Position>> undos = {};
  /// The tables that each commit wrote.
  Sides<std::map<Position, std::vector<TableId>>> writers = {};
};

Result<SideCommits> commits_of_sides(const history::Store& store, const history::CommitView& target,
                                     Position source) {
  CommitGraph graph(store, *target.root);
  Versions versions(graph, target);
  BRAID_ASSIGN(const Divergence sides, graph.diverge({target.branch.head->position}, source, {}));
  SideCommits found;
  Sides<std::vector<const Commit*>> undos;
  Sides<std::vector<const Commit*>> writers;
  for (const Side side : {kOurs, kTheirs}) {
    for (const Position position : side == kOurs ? sides.own : sides.brought) {
      BRAID_ASSIGN(const Commit* const commit, graph.at(position));
      found.has_joins = found.has_joins || !commit->joined.empty();  // one row may have several ids
      if (commit->is_undo()) undos[side].push_back(commit);
      if (commit->is_merge()) continue;
      writers[side].push_back(commit);
      if (commit->is_undo()) found.undos[side].insert(position);
      found.writers[side].emplace(position, commit->tables);
    }
  }
  if (found.has_joins || (!undos[kOurs].empty() && !undos[kTheirs].empty())) return found;
  const Side undoing = undos[kOurs].empty() ? kTheirs : kOurs;
  const Result<bool> are_apart = are_disjoint(versions, undos[undoing], writers[opposite(undoing)]);
  if (!are_apart && !prevents_recomputing(are_apart.error())) return are_apart.error();
  found.is_undisturbed = are_apart && *are_apart;
  return found;
}

/// Reports a row that an undo of `side` changed, unless the merge keeps the other side's version.
Status report_if_overtaken(const MergedTable& table, const std::string& id, Side side, Draft& draft,
                           Conflicts& conflicts) {
  BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
  BRAID_ASSIGN(Draft::Row* const row, draft.row(table.type()->id, id));
  const RowFacts* const facts = table.facts(id);
  if (row->after == rows[opposite(side)] || (facts != nullptr && facts->repeats_a_commit))
    return Unit{};
  const Side winner = winner_of(conflicts.report(
      {.kind = rows[kOurs] && rows[kTheirs] ? MergeConflict::Kind::kDivergentUpdate
                                            : MergeConflict::Kind::kDeleteVsUpdate,
       .type = table.type_name(rows),
       .is_edge = table.type().is_edge,
       .row = id,
       .base = table.row_value(rows[kBase]),
       .ours = table.row_value(rows[kOurs]),
       .theirs = table.row_value(rows[kTheirs]),
       .message = "a revert on one side may take back what the other side has repeated" +
                  table.pair_note()},
      table.type()->id));
  row->after = rows[winner];
  return draft.hold(conflicts.take_new_bytes());
}

/// Without the history, the footprints say which rows may be overtaken. A commit that has none may
/// have written any row of its tables. `refusal` is returned if a row may have several ids.
Status report_overtaken_rows(const SideCommits& commits, const Error& refusal,
                             const CorrectedSides& sides, bool /*has_joins*/, Draft& draft,
                             Conflicts& conflicts) {
  if (commits.has_joins) return refusal;
  Sides<const SideFootprints*> footprints{};
  Sides<std::set<TableId>> unknown_writes;
  Sides<std::set<TableId>> unknown_undos;
  for (const Side side : {kOurs, kTheirs}) {
    BRAID_ASSIGN(footprints[side], sides.footprints(side));
    auto unknown = commits.writers[side];
    for (const RecordedWrite& write : footprints[side]->writes())
      unknown.erase(write.origin.position);
    for (const auto& [position, tables] : unknown) {
      unknown_writes[side].insert(tables.begin(), tables.end());
      if (commits.undos[side].contains(position))
        unknown_undos[side].insert(tables.begin(), tables.end());
    }
  }
  for (const Side side : {kOurs, kTheirs}) {
    const Side other = opposite(side);
    const auto is_undo = [&](const SideFootprints::Entry& entry) {
      return commits.undos[side].contains(footprints[side]->writes()[entry.write].origin.position);
    };
    const auto writes = [](const SideFootprints::Entry& entry) {
      return entry.use->has_change() || entry.use->has_finding();
    };
    for (const auto& entry : sides.tables) {
      if (commits.undos[side].empty()) break;
      const Sides<schema::TypeRef>& types = entry.second.slot().types;
      const bool may_undo_any = types[side] && unknown_undos[side].contains(types[side]->id);
      const bool may_write_any = types[other] && unknown_writes[other].contains(types[other]->id);
      BRAID_ASSIGN(history::IdMerge ids, sides.candidates(entry.second, side));
      BRAID_TRY(visit_ids(draft.store(), ids, [&](const std::string& id) -> Status {
        const std::uint64_t row = sides.hash_of(id);
        const bool is_undone =
            may_undo_any ||
            std::ranges::any_of(footprints[side]->of_row(entry.first, row), is_undo);
        const bool is_written =
            may_write_any ||
            std::ranges::any_of(footprints[other]->of_row(entry.first, row), writes);
        if (!is_undone || !is_written) return Unit{};
        return report_if_overtaken(entry.second, id, side, draft, conflicts);
      }));
    }
  }
  return Unit{};
}

bool has_same_columns(const schema::RecordType& one, const schema::RecordType& other) {
  return std::ranges::equal(one.properties, other.properties, {}, &schema::Property::id,
                            &schema::Property::id);
}

/// `overtaken` is what the merge must give, in the tables and columns of ours.
Status correct_overtaken_rows(const std::map<RowKey, MaybeRow>& overtaken,
                              const CorrectedSides& sides, bool has_joins, Draft& draft,
                              Conflicts& /*conflicts*/) {
  for (const auto& [key, wanted] : overtaken) {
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

}  // namespace

Result<RowCorrection> find_overtaken_rows(const history::Store& store, const MergeInputs& commits,
                                          const SideHistory& history) {
  const auto& [base, ours, theirs] = history.marks;
  if (!ours || !theirs) return RowCorrection();
  BRAID_ASSIGN(const bool may_be, may_be_overtaken(*ours, *theirs));
  if (!may_be) return RowCorrection();
  const history::CommitView& target = *commits.ours->commits().front();
  const Position source = commits.theirs->commits().front()->branch.head->position;
  auto rows = Overtaking(store, target, source).run();
  if (rows) {
    RowCorrection correction;
    for (const auto& [key, row] : *rows) correction.rows.emplace_back(key.table, key.id);
    correction.apply = std::bind_front(correct_overtaken_rows, *std::move(rows));
    return correction;
  }
  if (!prevents_recomputing(rows.error())) return rows.error();
  Result<SideCommits> sides = commits_of_sides(store, target, source);
  if (!sides && !prevents_recomputing(sides.error())) return sides.error();
  if (sides && sides->is_undisturbed) return RowCorrection();
  Error refusal =
      cannot_recompute(rows.error(),
                       "a revert on one side may take back what the other side has repeated, "
                       "and that cannot be checked",
                       "make the source's change again on a new branch of the target, with "
                       "\"<@revert>\", \"<@cherry-pick>\" or a statement"_refs);
  // More memory would give the exact result.
  if (!sides || rows.error().code() == ErrorCode::resource_limit) return refusal;
  return RowCorrection{
      .apply = std::bind_front(report_overtaken_rows, *std::move(sides), std::move(refusal))};
}

}  // namespace braid::merge::undo
