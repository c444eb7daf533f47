// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/virtual_edges.h"

#include <fmt/format.h>

#include "base/util/assert.h"
#include "storage/schema/catalog.h"

namespace braid::runtime {

const schema::EdgeType& virtual_edge_type() {
  static const schema::EdgeType kType = [] {
    const auto catalog = schema::make_catalog("node End { }\nedge PATH: End -> End { cost: F64? }");
    BRAID_ASSERT(catalog.ok());
    schema::EdgeType type = catalog->schema().edge_types().front();
    type.id = {};
    return type;
  }();
  return kType;
}

Result<Element> add_virtual_edge(GraphView& graph, Element source, Element target, double cost) {
  constexpr std::uint64_t kVirtualEdgeBytes = 400;
  BRAID_TRY(graph.context().budget.hold(kVirtualEdgeBytes));
  const std::size_t position = virtual_table_position(graph.schema());
  BRAID_ASSIGN(const Element edge, graph.table_at(position).allocate());
  Draft& draft = graph.changes().draft_of(edge);
  graph.changes().tables[position].rows.clear();  // these are what the statement commits
  draft.is_new = true;
  draft.id = fmt::format("virtual-{}", row_number(edge));
  draft.source = source;
  draft.target = target;
  draft.assigned.emplace(virtual_edge_type().properties.front().name, Datum::real(cost));
  return edge;
}

Status check_virtual_edges_unchanged(GraphView& graph) {
  const auto& tables = graph.changes().tables;
  const auto found = tables.find(virtual_table_position(graph.schema()));
  if (found == tables.end() || found->second.log.empty()) return Unit{};
  return virtual_edge_error("changed or deleted");
}

Error virtual_edge_error(std::string_view use) {
  return datum::invalid_argument(
             fmt::format("the edges in a path of gds.* are virtual, so they cannot be {}", use))
      .with("remedy", "use algo.shortestPath, whose path has the stored edges");
}

}  // namespace braid::runtime
