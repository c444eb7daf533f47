// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/restored_edges.h"

#include <array>
#include <set>
#include <string>
#include <utility>

namespace braid::merge {
namespace {

class EdgeRestorer {
 public:
  EdgeRestorer(const CorrectedSides& sides, Side winner, Draft& draft)
      : sides_(sides), winner_(winner), draft_(draft) {}

  Status run() && {
    for (const auto& entry : sides_.tables) {
      const MergedTable& table = entry.second;
      if (!table.slot().types[kTheirs]) continue;
      BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table, kTheirs));
      BRAID_TRY(
          visit_ids(draft_.store(), ids, [&](const std::string& id) { return visit(table, id); }));
    }
    for (const auto& [table, id] : restored_) {
      BRAID_ASSIGN(const NodeEdges edges, own_edges(draft_.store(), sides_.inputs, sides_.tables,
                                                    winner_, sides_.tables.at(table), id));
      for (const auto& edge : edges)
        BRAID_TRY(restore(sides_.tables.at(edge.first.first), edge.first.second));
    }
    return Unit{};
  }

 private:
  using Node = std::pair<TableId, std::string>;

  std::array<Node, 2> ends_of(const MergedTable& table, const table::RowImage& edge) const {
    return {Node{end_table(draft_.schema(), table.type(), state::Direction::kOut), edge.src},
            Node{end_table(draft_.schema(), table.type(), state::Direction::kIn), edge.dst}};
  }

  /// A node returns if theirs has changed it, or one of its edges.
  Status visit(const MergedTable& table, const std::string& id) {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
    if (winner_ == kOurs) return table.type().is_edge ? Unit{} : add_if_kept(table, id, rows);
    if (!rows[kTheirs] || rows[kTheirs] == rows[kBase]) return Unit{};
    if (!table.type().is_edge) return add_if_deleted({table.type()->id, id}, rows);
    for (const Node& end : ends_of(table, *rows[kTheirs])) {
      BRAID_ASSIGN(const Sides<MaybeRow> node, sides_.tables.at(end.first).rows(end.second));
      BRAID_TRY(add_if_deleted(end, node));
    }
    return Unit{};
  }

  Status add_if_deleted(const Node& node, const Sides<MaybeRow>& rows) {
    return rows[kBase] && !rows[kOurs] ? add(node) : Unit{};
  }

  /// A node that theirs has deleted stays if ours has changed it, or one of its edges.
  Status add_if_kept(const MergedTable& table, const std::string& id, const Sides<MaybeRow>& rows) {
    if (!rows[kBase] || !rows[kOurs] || rows[kTheirs]) return Unit{};
    if (rows[kOurs] != rows[kBase]) return add({table.type()->id, id});
    BRAID_ASSIGN(const NodeEdges edges,
                 own_edges(draft_.store(), sides_.inputs, sides_.tables, kOurs, table, id));
    for (const auto& edge : edges) {
      BRAID_ASSIGN(const Sides<MaybeRow> each,
                   sides_.tables.at(edge.first.first).rows(edge.first.second));
      if (each[kOurs] != each[kBase]) return add({table.type()->id, id});
    }
    return Unit{};
  }

  Status add(const Node& node) {
    if (!restored_.insert(node).second) return Unit{};
    return draft_.hold(2 * sizeof(Node) + node.second.size());
  }

  Status restore(const MergedTable& table, const std::string& id) {
    BRAID_ASSIGN(Sides<MaybeRow> rows, table.rows(id));
    if (!rows[winner_]) return Unit{};
    const std::array<Node, 2> ends = ends_of(table, *rows[winner_]);
    for (const Node& end : ends) {
      BRAID_ASSIGN(const bool exists, draft_.exists(end.first, end.second));
      if (!exists && !restored_.contains(end)) return Unit{};
    }
    if (winner_ == kOurs && !restored_.contains(ends[0])) {
      // The file may have given the source another foreign key.
      BRAID_ASSIGN(const Sides<MaybeRow> source,
                   sides_.tables.at(ends[0].first).rows(ends[0].second));
      if (source[kTheirs] != source[kBase]) return Unit{};
    }
    BRAID_ASSIGN(Draft::Row* const row, draft_.row(table.type()->id, id));
    row->after = std::move(rows[winner_]);
    return Unit{};
  }

  const CorrectedSides& sides_;
  const Side winner_;
  Draft& draft_;
  std::set<Node> restored_;
};

}  // namespace

Status restore_edges(const CorrectedSides& sides, Side winner, Draft& draft) {
  return EdgeRestorer(sides, winner, draft).run();
}

}  // namespace braid::merge
