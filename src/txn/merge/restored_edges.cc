// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/restored_edges.h"

#include <map>
#include <string>
#include <utility>

namespace braid::merge {
namespace {

class EdgeRestorer {
 public:
  EdgeRestorer(const CorrectedSides& sides, RefreshedReferences* references, Draft& draft,
               std::set<RowId>& done)
      : sides_(sides), references_(references), draft_(draft), done_(done) {}

  Result<bool> run() && {
    for (const auto& entry : sides_.tables) {
      const MergedTable& table = entry.second;
      if (table.type().is_edge || !is_shared(table)) continue;
      const auto visit = [&](const std::string& id) { return add_if_kept(table, id); };
      BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table, kTheirs));
      BRAID_TRY(visit_ids(draft_.store(), ids, visit));
      for (const auto& [id, row] : draft_.rows(entry.first)) {
        if (!row.before && row.after) BRAID_TRY(visit(id));
      }
    }
    for (const auto& [node, keeper] : kept_) {
      BRAID_ASSIGN(const NodeEdges edges,
                   own_edges(draft_.store(), sides_.inputs, sides_.tables, keeper,
                             sides_.tables.at(node.first), node.second));
      for (const auto& [edge, end] : edges) BRAID_TRY(restore(edge, keeper));
    }
    return has_restored_;
  }

 private:
  Status add_if_kept(const MergedTable& table, const std::string& id) {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
    if (!rows[kBase] || rows[kOurs].has_value() == rows[kTheirs].has_value()) return Unit{};
    const RowId node{table.type()->id, id};
    BRAID_ASSIGN(const bool exists, draft_.exists(node.first, id));
    if (!exists || !done_.insert(node).second) return Unit{};
    kept_.emplace(node, rows[kOurs] ? kOurs : kTheirs);
    return draft_.hold(4 * sizeof(RowId));
  }

  Status restore(const RowId& edge, Side keeper) {
    const MergedTable& table = sides_.tables.at(edge.first);
    BRAID_ASSIGN(Sides<MaybeRow> rows, table.rows(edge.second));
    MaybeRow& own = rows[keeper];
    // A changed edge has a conflict of its own.
    if (!own || own != rows[kBase]) return Unit{};
    const std::array<RowId, 2> ends = ends_of(draft_.schema(), table.type(), *own);
    for (const RowId& end : ends) {
      BRAID_ASSIGN(const bool exists, draft_.exists(end.first, end.second));
      if (!exists) return Unit{};
    }
    const schema::Reference* reference = nullptr;
    if (references_ != nullptr) {
      BRAID_ASSIGN(reference, references_->reference_of(edge.first, *own, draft_));
    }
    if (reference != nullptr) {
      BRAID_ASSIGN(const bool may_restore,
                   references_->may_restore(*reference, *own, keeper, draft_));
      if (!may_restore) return Unit{};
    } else if (references_ != nullptr && keeper == kOurs && !done_.contains(ends[0])) {
      // The edge may come from a column of its source that the plan does not know.
      BRAID_ASSIGN(const Sides<MaybeRow> source,
                   sides_.tables.at(ends[0].first).rows(ends[0].second));
      if (source[kTheirs] != source[kBase]) return Unit{};
    }
    BRAID_ASSIGN(Draft::Row* const row, draft_.row(edge.first, edge.second));
    has_restored_ = has_restored_ || !row->after;
    row->after = std::move(own);
    return Unit{};
  }

  const CorrectedSides& sides_;
  RefreshedReferences* references_;
  Draft& draft_;
  std::set<RowId>& done_;
  /// Each node with the side that has it.
  std::map<RowId, Side> kept_;
  bool has_restored_ = false;
};

}  // namespace

Result<bool> restore_edges(const CorrectedSides& sides, RefreshedReferences* references,
                           Draft& draft, std::set<RowId>& done) {
  return EdgeRestorer(sides, references, draft, done).run();
}

}  // namespace braid::merge
