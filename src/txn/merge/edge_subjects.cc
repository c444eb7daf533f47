// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/edge_subjects.h"

#include "storage/table/schemaless_row.h"

namespace braid::merge {

std::array<EdgeSite, 2> EdgeSubjects::sites_of(TableId table, const table::RowImage& edge) const {
  const schema::TypeRef type = sides_.tables.at(table).type();
  const std::string name = table::shown_type_name(*type.record, edge);
  const auto [from, to] = ends_of(schema_, type, edge);
  return {EdgeSite{from, state::Direction::kOut, name}, EdgeSite{to, state::Direction::kIn, name}};
}

Status EdgeSubjects::visit_edges(
    Side side, const RowId& node, state::Direction end,
    const std::function<Status(const MergedTable&, const std::string&)>& visit) const {
  for (const auto& [id, table] : sides_.tables) {
    if (!table.type().is_edge || end_table(schema_, table.type(), end) != node.first) continue;
    BRAID_ASSIGN(const auto ids, table.edges_at(side, node.second, end));
    for (const std::string& edge : ids) {
      BRAID_TRY(sides_.changes.store().step_row());
      BRAID_TRY(visit(table, edge));
    }
  }
  return Unit{};
}

// It always counts on at the end that has fewer so far, and so reads few edges of a large node.
Result<std::vector<EdgeSite>> EdgeSubjects::of(TableId table, const table::RowImage& edge,
                                               const std::string& filter_key,
                                               const Filter& filter) {
  const std::array<EdgeSite, 2> sites = sites_of(table, edge);
  std::array<Count*, 2> counts{};
  for (std::size_t i = 0; i < sites.size(); ++i) {
    const auto [entry, is_new] = counts_.try_emplace({sites[i], filter_key});
    Count& count = *(counts[i] = &entry->second);
    if (!is_new) continue;
    BRAID_TRY(visit_edges(kBase, sites[i].node, sites[i].end,
                          [&](const MergedTable& own, const std::string& id) -> Status {
                            if (own.type()->is_schemaless || own.type()->name == sites[i].type)
                              count.unread.emplace_back(own.type()->id, id);
                            return Unit{};
                          }));
  }
  for (;;) {
    const auto rank = [&](std::size_t i) {
      return std::pair(counts[i]->alike, counts[i]->unread.empty());
    };
    const std::size_t lower = rank(1) < rank(0) ? 1 : 0;
    Count& count = *counts[lower];
    if (count.unread.empty() && rank(0) == rank(1)) return std::vector(sites.begin(), sites.end());
    if (count.unread.empty()) return std::vector{sites[lower]};
    const RowId next = std::move(count.unread.back());
    count.unread.pop_back();
    const MergedTable& own = sides_.tables.at(next.first);
    BRAID_ASSIGN(const BaseRow other, own.base_row(next.second));
    if (other.row && table::shown_type_name(*own.type().record, *other.row) == sites[lower].type &&
        filter(next.first, *other.row))
      ++count.alike;
  }
}

}  // namespace braid::merge
