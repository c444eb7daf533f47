// SPDX-License-Identifier: Apache-2.0
// Counts triangles in O(m^1.5) steps by directing each edge to the vertex of higher degree.
#include <utility>

#include "query/algorithms/algorithms.h"

namespace braid::algorithms {

Result<std::vector<std::uint64_t>> count_triangles(const Digraph& graph, Budget& budget) {
  datum::Reservation memory(budget);
  BRAID_TRY(memory.grow(graph.bytes() + (sizeof(std::uint64_t) + sizeof(Vertex)) * graph.size()));
  Digraph upward;
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex) {
    BRAID_TRY(budget.step(1 + graph.degree(vertex)));
    for (const Vertex other : graph.neighbors(vertex)) {
      if (std::pair(graph.degree(vertex), vertex) < std::pair(graph.degree(other), other))
        upward.add_arc(other);
    }
    upward.finish_vertex();
  }
  std::vector<std::uint64_t> counts(graph.size());
  std::vector<Vertex> marked_by(graph.size(), kNoVertex);
  for (Vertex first = 0; first < graph.size(); ++first) {
    for (const Vertex third : upward.neighbors(first)) marked_by[third] = first;
    for (const Vertex second : upward.neighbors(first)) {
      BRAID_TRY(budget.step(1 + upward.degree(second)));
      for (const Vertex third : upward.neighbors(second)) {
        if (marked_by[third] != first) continue;
        ++counts[first];
        ++counts[second];
        ++counts[third];
      }
    }
  }
  return counts;
}

}  // namespace braid::algorithms
