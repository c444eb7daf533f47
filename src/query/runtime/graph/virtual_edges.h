// SPDX-License-Identifier: Apache-2.0
// Edges that exist only as values of one statement: the steps of a path that a procedure has
// computed. They belong to a table after those of the schema, which no scan or expansion reads.
// Each has a Draft, so the readers of a statement's own changes read it, but it is never committed.
// Layer: runtime. Threads: one.
#pragma once

#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

/// The type `PATH`, with the property `cost`. Its id is that of no table.
const schema::EdgeType& virtual_edge_type();
inline std::size_t virtual_table_position(const schema::Schema& schema) {
  return schema.node_types().size() + schema.edge_types().size();
}
inline bool is_virtual(const GraphView& graph, Element element) {
  return table_position(element) == virtual_table_position(graph.schema());
}

/// The edge counts against the budget until the statement ends.
Result<Element> add_virtual_edge(GraphView& graph, Element source, Element target, double cost);
/// `type_error` if the statement has changed or deleted a virtual edge.
Status check_virtual_edges_unchanged(GraphView& graph);
/// The error for a use that needs a stored edge. `use` continues "cannot be".
Error virtual_edge_error(std::string_view use);

}  // namespace braid::runtime
