// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/hidden_changes.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/value/derived_id.h"
#include "base/value/value_codec.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/successors.h"
#include "txn/merge/moved_edges.h"
#include "txn/merge/new_rows.h"
#include "txn/merge/row_sight.h"

namespace braid::merge {
namespace {

/// Whether every pattern that matches `row` also matches `other`.
bool is_part_of(const schema::RecordType& type, const MaybeRow& row, const MaybeRow& other) {
  if (!row || !other) return true;
  if (type.is_schemaless &&
      !std::ranges::includes(table::labels_or_type(*other), table::labels_or_type(*row)))
    return false;
  const auto others = plain_values(type, *other);
  return std::ranges::all_of(plain_values(type, *row), [&](const auto& own) {
    return others.contains(own.first) && columnar::same_value(*own.second, *others.at(own.first));
  });
}

Result<NodeEdges> new_edges_among(const CorrectedSides& sides, const NodeEdges& edges) {
  NodeEdges added;
  for (const auto& entry : edges) {
    BRAID_ASSIGN(const BaseRow base,
                 sides.tables.at(entry.first.first).base_row(entry.first.second));
    if (!base.row) added.insert(entry);
  }
  return added;
}

Status require_visible_edges(const CorrectedSides& sides, const NodeEdges& edges) {
  const RowSight sight(sides.changes.store(), sides.inputs);
  for (const auto& [edge, end] : edges)
    BRAID_TRY(sight.require(sides.tables.at(edge.first), edge.second));
  return Unit{};
}

/// For a node that conflicts as a whole. The winner's version, and its readers, would otherwise get
/// the edges that the loser gave to its own.
Status drop_edges_of_loser(const CorrectedSides& sides, const MergedTable& table,
                           const std::string& id, Draft& draft) {
  BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
  BRAID_ASSIGN(const Draft::Row* const node, draft.row(table.type()->id, id));
  const Side loser = node->after == rows[kTheirs] ? kOurs : kTheirs;
  BRAID_ASSIGN(const NodeEdges own,
               own_edges(draft.store(), sides.inputs, sides.tables, loser, table, id));
  BRAID_ASSIGN(const NodeEdges added, new_edges_among(sides, own));
  BRAID_TRY(require_visible_edges(sides, added));
  for (const auto& [edge, end] : added) {
    BRAID_ASSIGN(Draft::Row* const row, draft.row(edge.first, edge.second));
    row->after.reset();
  }
  return Unit{};
}

/// Examines what one side did to one table.
class HiddenChanges {
 public:
  HiddenChanges(const CorrectedSides& sides, const MergedTable& table, Side side, Draft& draft,
                Conflicts& conflicts)
      : sides_(sides), table_(table), side_(side), draft_(draft), conflicts_(conflicts) {}

  Status run() {
    BRAID_TRY(resolve_asserted_rows());
    if (!sides_.history.is_merge()) return Unit{};
    BRAID_TRY(resolve_absorbing_rows());
    if (!table_.type().is_edge)
      return table_.type()->is_keyed() ? Unit{} : resolve_returned_nodes();
    BRAID_ASSIGN(const auto moved, find_moved_edges(sides_, table_, side_));
    for (const std::string& id : moved) {
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table_.rows(id));
      BRAID_TRY(resolve(id, rows, "moved the edge from a deleted node", "deleted it there"));
    }
    return Unit{};
  }

 private:
  /// Gives the row the winner's version, and returns the winner.
  Result<Side> resolve(const std::string& id, const Sides<MaybeRow>& rows, const char* own_change,
                       const char* other_change, const char* loss = "") {
    const Sides<const char*> names{"", "ours", "theirs"};
    const Side winner = winner_of(conflicts_.report(
        {.kind = MergeConflict::Kind::kDeleteVsUpdate,
         .type = table_.type_name(rows),
         .is_edge = table_.type().is_edge,
         .row = id,
         .base = table_.row_value(rows[kBase]),
         .ours = table_.row_value(rows[kOurs]),
         .theirs = table_.row_value(rows[kTheirs]),
         .message = fmt::format("{} {}, and {} {}{}", names[side_], own_change,
                                names[opposite(side_)], other_change, table_.pair_note()),
         .ours_deletes = loss,
         .theirs_deletes = loss},
        table_.type()->id));
    BRAID_TRY(draft_.hold(conflicts_.take_new_bytes()));
    BRAID_ASSIGN(Draft::Row* const row, draft_.row(table_.type()->id, id));
    row->after = rows[winner];
    return winner;
  }

  /// False if the footprints of the target show that it has deleted no row that theirs found.
  Result<bool> may_have_lost_rows(const SideFootprints& source) const {
    const TableId table = table_.type()->id;
    BRAID_ASSIGN(const bool lacks_footprints,
                 sides_.history.is_merge()
                     ? sides_.marks_of(kOurs).has_commit_with(table::MarkKind::kConfirmed)
                     : Result<bool>(false));
    BRAID_ASSIGN(const SideFootprints* const target, sides_.footprints(kOurs));
    if (lacks_footprints || !target->has_row_with(table, table::RowUse::kDeleted))
      return lacks_footprints;
    const auto is_deleted = [&](std::uint64_t row) {
      return std::ranges::any_of(target->of_row(table, row), [](const auto& entry) {
        return entry.use->has(table::RowUse::kDeleted);
      });
    };
    for (const RecordedWrite& write : source.writes()) {
      for (const table::UsedRows& group : write.footprint.rows) {
        if (group.table == table && group.use.has(table::RowUse::kAsserted) &&
            (group.rows.empty() || std::ranges::any_of(group.rows, is_deleted)))
          return true;
      }
    }
    return false;
  }

  Status resolve_asserted_rows() {
    const TableId table = table_.type()->id;
    BRAID_ASSIGN(const SideFootprints* const own, sides_.footprints(side_));
    if (!own->has_row_with(table, table::RowUse::kAsserted)) return Unit{};
    BRAID_ASSIGN(const bool may_have,
                 side_ == kOurs ? Result<bool>(true) : may_have_lost_rows(*own));
    if (!may_have) return Unit{};
    const auto asserts = [](const auto& entry) { return entry.use->has(table::RowUse::kAsserted); };
    BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table_, opposite(side_)));
    return visit_ids(draft_.store(), ids, [&](const std::string& id) -> Status {
      if (std::ranges::none_of(own->of_row(table, sides_.hash_of(id)), asserts)) return Unit{};
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table_.rows(id));
      if (!rows[kBase] || rows[opposite(side_)] || rows[side_] != rows[kBase]) return Unit{};
      // If both have deleted it, the side's row is a replacement (replacements.h).
      BRAID_ASSIGN(const bool is_recreated, sides_.has_recreated(table_, side_, id));
      BRAID_ASSIGN(const bool is_kept, draft_.exists(table, id));
      // A join only changes an id.
      const history::Reach& other = sides_.reach(opposite(side_));
      BRAID_ASSIGN(const bool has_successor,
                   history::Successors(other, other.lineage())
                       .has_any(table_.slot().types[kBase]->id, sides_.hash_of(id)));
      if (!is_kept && !has_successor && !(is_recreated && table_.type().is_edge))
        BRAID_TRY(resolve(id, rows, "asserted the row", "deleted it"));
      return Unit{};
    });
  }

  Status resolve_absorbing_rows() {
    const std::optional<history::SideMarks>& marks = sides_.history.marks[side_];
    const TableId own_table = table_.slot().types[side_]->id;
    BRAID_ASSIGN(const bool may_have, marks ? marks->may_have(table::MarkKind::kAbsorbed, own_table)
                                            : Result<bool>(false));
    if (!may_have) return Unit{};
    const bool has_crossed = sides_.inputs.of(kBase).commits().size() > 1;
    const auto counts = [&](const table::Mark& mark) {
      return has_crossed || mark.detail != kChosenByMerge;
    };
    BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table_, kTheirs));
    return visit_ids(draft_.store(), ids, [&](const std::string& id) -> Status {
      BRAID_ASSIGN(const auto found, sides_.marks(table::MarkKind::kAbsorbed, table_, side_, id));
      if (std::ranges::none_of(found, counts)) return Unit{};
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table_.rows(id));
      // If the side has changed the row as well, the conflict is reported already.
      if (!rows[kBase] || rows[opposite(side_)] || rows[side_] != rows[kBase]) return Unit{};
      BRAID_TRY(resolve(id, rows, "kept the row in place of another", "deleted it"));
      return Unit{};
    });
  }

  /// The nodes at the ends of the edges that theirs wrote.
  Status add_endpoints(history::ChargedIds& nodes) const {
    const schema::Schema& schema = sides_.inputs.theirs->schema();
    for (const auto& entry : sides_.tables) {
      const schema::TypeRef type = entry.second.slot().types[kTheirs];
      if (!type || !type.is_edge) continue;
      const TableId own = table_.slot().types[kTheirs]->id;
      const bool has_sources = end_table(schema, type, state::Direction::kOut) == own;
      const bool has_targets = end_table(schema, type, state::Direction::kIn) == own;
      if (!has_sources && !has_targets) continue;
      BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(entry.second, kTheirs));
      BRAID_TRY(visit_ids(draft_.store(), ids, [&](const std::string& id) -> Status {
        BRAID_ASSIGN(const MaybeRow edge, sides_.inputs.theirs->row(type->id, id));
        if (edge && has_sources) BRAID_TRY(nodes.insert(edge->src));
        return edge && has_targets ? nodes.insert(edge->dst) : Unit{};
      }));
    }
    return Unit{};
  }

  Status resolve_returned_nodes() {
    BRAID_ASSIGN(const bool may_have, sides_.may_have_deleted(table_, side_));
    if (!may_have) return Unit{};
    const Side listed = sides_.history.is_large ? side_ : kTheirs;
    BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table_, listed));
    if (listed != side_) {
      auto endpoints = std::make_shared<history::ChargedIds>(draft_.store());
      BRAID_TRY(add_endpoints(*endpoints));
      ids.add(0, std::move(endpoints));
    }
    return visit_ids(draft_.store(), ids, [&](const std::string& id) -> Status {
      if (!columnar::DerivedId::parse(id)) return Unit{};
      BRAID_ASSIGN(const bool is_changed, table_.may_be_changed(side_, id));
      return is_changed ? resolve_node(id) : Unit{};
    });
  }

  Status resolve_node(const std::string& id) {
    const schema::RecordType& type = *table_.type().record;
    const Side other = opposite(side_);
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table_.rows(id));
    if (is_part_of(type, rows[side_], rows[kBase]) || is_part_of(type, rows[side_], rows[other]))
      return Unit{};
    BRAID_ASSIGN(const bool is_recreated, sides_.has_recreated(table_, side_, id));
    if (!is_recreated) return Unit{};
    Sides<NodeEdges> edges;
    for (const Side side : {kOurs, kTheirs}) {
      BRAID_ASSIGN(edges[side],
                   own_edges(draft_.store(), sides_.inputs, sides_.tables, side, table_, id));
    }
    BRAID_ASSIGN(const NodeEdges added, new_edges_among(sides_, edges[other]));
    if (rows[other] == rows[kBase] && added.empty()) return Unit{};
    BRAID_ASSIGN(const NodeEdges own, new_edges_among(sides_, edges[side_]));
    for (const NodeEdges* const each : {&added, &own})
      BRAID_TRY(require_visible_edges(sides_, *each));
    BRAID_ASSIGN(const Side winner,
                 resolve(id, rows, "deleted the node and merged one with its id",
                         "updated it or gave it an edge", "the other side's values and new edges"));
    for (const auto& [edge, end] : edges[opposite(winner)]) {
      BRAID_ASSIGN(Draft::Row* const row, draft_.row(edge.first, edge.second));
      row->after.reset();
    }
    return Unit{};
  }

  const CorrectedSides& sides_;
  const MergedTable& table_;
  Side side_;
  Draft& draft_;
  Conflicts& conflicts_;
};

}  // namespace

Status resolve_hidden_changes(const CorrectedSides& sides, Draft& draft, Conflicts& conflicts) {
  for (const Side side : {kOurs, kTheirs}) {
    for (const auto& [id, table] : sides.tables) {
      if (is_shared(table)) BRAID_TRY(HiddenChanges(sides, table, side, draft, conflicts).run());
    }
  }
  if (sides.inputs.facts == nullptr) return Unit{};
  for (const auto& [row, facts] : *sides.inputs.facts) {
    if (facts.is_ruled_by_both)
      BRAID_TRY(drop_edges_of_loser(sides, sides.tables.at(row.first), row.second, draft));
  }
  return Unit{};
}

Status resolve_clashes(const CorrectedSides& sides, Draft& draft, const Conflicts& conflicts) {
  for (const auto& [table, id] : conflicts.clashes())
    BRAID_TRY(drop_edges_of_loser(sides, sides.tables.at(table), id, draft));
  return Unit{};
}

}  // namespace braid::merge
