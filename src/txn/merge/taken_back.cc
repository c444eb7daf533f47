// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/taken_back.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "txn/merge/hidden_changes.h"
#include "txn/merge/row_sight.h"
#include "txn/merge/row_text.h"

namespace braid::merge {

/// Computes the merged rows without one side's stake.
class Disputes::Removal {
 public:
  Removal(const CorrectedSides& sides, Draft& draft, Side loser)
      : sides_(sides), draft_(draft), loser_(loser), memory_(draft.store()) {}

  /// The rows that then differ from those of the draft.
  Result<Rows> run(const Stake& stake) && {
    for (const auto& [row, cells] : stake.changes) BRAID_TRY(take_back(row, cells));
    for (const RowId& node : removed(false)) BRAID_TRY(follow(node, stake));
    for (auto& [row, after] : rows_) {
      if (!after || !table_of(row).type().is_edge) continue;
      for (const RowId& end : ends_of(draft_.schema(), table_of(row).type(), *after)) {
        BRAID_ASSIGN(const MaybeRow node, current(end));
        if (!node) after.reset();
      }
    }
    for (const RowId& edge : removed(true)) {
      BRAID_ASSIGN(const MaybeRow was, draft_.peek(edge.first, edge.second));
      if (!was) continue;
      for (const RowId& end : ends_of(draft_.schema(), table_of(edge).type(), *was))
        BRAID_TRY(remove_if_loose(end));
    }
    for (auto at = rows_.begin(); at != rows_.end();) {
      BRAID_ASSIGN(const MaybeRow merged, draft_.peek(at->first.first, at->first.second));
      at = merged == at->second ? rows_.erase(at) : std::next(at);
    }
    return std::move(rows_);
  }

 private:
  const MergedTable& table_of(const RowId& row) const { return sides_.tables.at(row.first); }

  Result<MaybeRow> current(const RowId& row) {
    const auto found = rows_.find(row);
    return found != rows_.end() ? found->second : draft_.peek(row.first, row.second);
  }

  std::vector<RowId> removed(bool is_edge) const {
    std::vector<RowId> found;
    for (const auto& [row, after] : rows_) {
      if (!after && table_of(row).type().is_edge == is_edge) found.push_back(row);
    }
    return found;
  }

  Status take_back(const RowId& row, const CellNames& cells) {
    BRAID_ASSIGN(Sides<MaybeRow> versions, table_of(row).rows(row.second));
    BRAID_ASSIGN(MaybeRow merged, draft_.peek(row.first, row.second));
    MaybeRow& wanted = versions[opposite(loser_)];
    if (!cells.empty() && versions[loser_] && (wanted || versions[kBase])) {
      if (!merged) return Unit{};
      wanted = with_cells(table_of(row).type(), wanted ? wanted : versions[kBase],
                          std::move(merged), cells);
    }
    BRAID_TRY(memory_.grow(sizeof(Rows::value_type) + (wanted ? memory_of(*wanted) : 0)));
    rows_[row] = std::move(wanted);
    return Unit{};
  }

  /// The edges of the loser at a node that are left, with their other nodes.
  Result<std::vector<std::pair<RowId, RowId>>> edges_left(const RowId& node) {
    std::vector<std::pair<RowId, RowId>> found;
    for (const auto& [id, table] : sides_.tables) {
      for (const state::Direction end : kEdgeEnds) {
        if (!table.type().is_edge || end_table(draft_.schema(), table.type(), end) != node.first)
          continue;
        BRAID_ASSIGN(const auto ids, table.edges_at(loser_, node.second, end));
        for (const std::string& edge_id : ids) {
          BRAID_TRY(draft_.store().step_row());
          BRAID_ASSIGN(const MaybeRow edge, current({id, edge_id}));
          if (!edge || node_at(*edge, end) != node.second) continue;
          found.emplace_back(RowId{id, edge_id},
                             RowId{end_table(draft_.schema(), table.type(), opposite(end)),
                                   node_at(*edge, opposite(end))});
        }
      }
    }
    return found;
  }

  Status follow(const RowId& node, const Stake& stake) {
    BRAID_ASSIGN(const auto edges, edges_left(node));
    if (!edges.empty() && stake.shared_nodes.contains(node)) {
      rows_.erase(node);
    } else {
      for (const auto& [edge, other] : edges) rows_[edge].reset();
    }
    return Unit{};
  }

  /// Removes the new nodes around this one, unless they are connected to one that must stay.
  Status remove_if_loose(const RowId& start) {
    std::set<RowId> nodes{start};
    std::vector<RowId> edges;
    for (std::vector<RowId> open{start}; !open.empty();) {
      const RowId node = std::move(open.back());
      open.pop_back();
      if (!attached_.contains(node)) {
        BRAID_ASSIGN(const Sides<MaybeRow> versions, table_of(node).rows(node.second));
        if (versions[kBase] || versions[opposite(loser_)]) attached_.insert(node);
      }
      if (attached_.contains(node)) {
        attached_.merge(nodes);
        return Unit{};
      }
      BRAID_ASSIGN(const auto left, edges_left(node));
      for (const auto& [edge, other] : left) {
        edges.push_back(edge);
        if (nodes.insert(other).second) open.push_back(other);
      }
    }
    for (const RowId& row : nodes) rows_[row].reset();
    for (const RowId& row : edges) rows_[row].reset();
    return memory_.grow((nodes.size() + edges.size()) * sizeof(Rows::value_type));
  }

  const CorrectedSides& sides_;
  Draft& draft_;
  Side loser_;
  history::Charge memory_;
  Rows rows_;
  std::set<RowId> attached_;
};

void Stake::add(const RowId& row, std::optional<table::CellName> cell) {
  const auto [entry, is_new] = changes.try_emplace(row);
  if (!cell) entry->second.clear();
  if (cell && (is_new || !entry->second.empty())) entry->second.insert(*cell);
}

Result<std::string> Disputes::text_of(const RowId& row) const {
  const MergedTable& table = sides_.tables.at(row.first);
  for (const Side side : {kOurs, kTheirs, kBase}) {
    const history::CommitView& commit = *sides_.inputs.of(side).commits().front();
    const schema::TypeRef type = table.slot().types[side];
    if (!type || table::type_of(commit.image.schema(), type->id) != type.record) continue;
    BRAID_ASSIGN(std::string text, row_text(commit.image, type, row.second));
    if (!text.empty()) return text;
  }
  return fmt::format("the {} {}", table.type().is_edge ? "edge" : "node", row.second);
}

Result<std::vector<std::string>> Disputes::describe(const Rows& rows) const {
  const RowSight sight(draft_.store(), sides_.inputs);
  std::vector<std::string> texts;
  for (const auto& [row, after] : rows) {
    BRAID_TRY(sight.require(sides_.tables.at(row.first), row.second));
    BRAID_ASSIGN(const std::string text, text_of(row));
    BRAID_ASSIGN(const MaybeRow merged, draft_.peek(row.first, row.second));
    if (!merged || !after) {
      texts.push_back((after ? "deleted " : "added ") + text);
      continue;
    }
    const NamedTable& names = sides_.names(row.first);
    std::set<std::string> cells;
    for (const table::CellName cell : names.differences(&*merged, &*after))
      cells.insert(cell == table::kEndsCell ? "the ends" : names.name({merged, after}, cell));
    texts.push_back(fmt::format("changed {} of {}", fmt::join(cells, ", "), text));
  }
  std::ranges::sort(texts);
  return texts;
}

Result<Side> Disputes::settle(MergeConflict conflict, TableId table, const Sides<Stake>& stakes) {
  Sides<Rows> without;
  for (const Side side : {kOurs, kTheirs}) {
    BRAID_ASSIGN(without[side], Removal(sides_, draft_, side).run(stakes[side]));
    auto& texts = side == kOurs ? conflict.theirs_takes_back : conflict.ours_takes_back;
    BRAID_ASSIGN(texts, describe(without[side]));
  }
  conflict.can_keep_both = true;
  const bool is_stale = conflict.kind == MergeConflict::Kind::kStale;
  const auto resolution = conflicts_.report(std::move(conflict), table);
  for (const Side side : {kOurs, kTheirs}) {
    if (!resolution || is_stale) break;
    decided_.insert(stakes[side].causes.begin(), stakes[side].causes.end());
    for (const auto& [row, after] : without[side]) decided_.insert(row);
  }
  BRAID_TRY(draft_.hold(conflicts_.take_new_bytes()));
  if (!resolution || resolution->choice == ConflictResolution::Choice::kBoth) return kBase;
  const Side winner = winner_of(resolution);
  const auto mark = [&, number = ++settled_](const RowId& row, char role) {
    marks_.add({table::MarkKind::kOverruled,
                row.first,
                sides_.hash_of(row.second),
                {},
                fmt::format("{}{}", role, number)});
  };
  for (auto& [id, after] : without[opposite(winner)]) {
    BRAID_ASSIGN(Draft::Row* const row, draft_.row(id.first, id.second));
    row->after = std::move(after);
    mark(id, kOverruledRow);
    ++taken_back_;
  }
  for (const RowId& cause : stakes[winner].causes) mark(cause, kOverrulingRow);
  return opposite(winner);
}

Status Disputes::keep_one(const RowId& kept, const RowId& dropped) {
  BRAID_ASSIGN(Draft::Row* const row, draft_.row(dropped.first, dropped.second));
  row->after.reset();
  twins_.insert({kept, dropped});
  mark_as_chosen(kept);
  return Unit{};
}

void Disputes::mark_as_chosen(const RowId& edge) {
  marks_.add({.kind = table::MarkKind::kAbsorbed,
              .table = edge.first,
              .row = sides_.hash_of(edge.second),
              .detail = std::string(kChosenByMerge),
              .id = edge.second});
}

}  // namespace braid::merge
