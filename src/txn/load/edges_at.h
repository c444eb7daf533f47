// SPDX-License-Identifier: Apache-2.0
// Visits the edges of all types at one node.
// Layer: load.
// Threads: any.
#pragma once

#include <string_view>

#include "storage/table/image.h"

namespace braid::write {

/// Calls `visit(type, edge)` with a table::AdjacentEdge. A loop is visited twice.
template <class Visit>
Status for_each_edge_at(const table::Image& image, TableId nodes, std::string_view node,
                        const Visit& visit) {
  const schema::Schema& schema = image.schema();
  for (const schema::EdgeType& edges : schema.edge_types()) {
    const auto each = [&](const table::AdjacentEdge& edge) -> Status { return visit(edges, edge); };
    if (schema.from_type(edges).id == nodes)
      BRAID_TRY(image.edges(edges.id, node, state::Direction::kOut, each));
    if (schema.to_type(edges).id == nodes)
      BRAID_TRY(image.edges(edges.id, node, state::Direction::kIn, each));
  }
  return Unit{};
}

}  // namespace braid::write
