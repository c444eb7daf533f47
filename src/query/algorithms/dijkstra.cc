// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/dijkstra.h"

#include "query/algorithms/algorithms.h"

namespace braid::algorithms {

Result<std::vector<Vertex>> shortest_paths(const Digraph& graph, Vertex source,
                                           std::span<const Vertex> targets, Dijkstra& search,
                                           Budget& budget) {
  std::vector<Vertex> settled;
  const bool wants_all = targets.empty();
  for (search.restart(source); !search.is_done() && (wants_all || !targets.empty());) {
    const Vertex from = settled.emplace_back(search.settle());
    BRAID_TRY(budget.step(1 + graph.degree(from)));
    for (std::size_t arc = graph.begin(from); arc < graph.end(from); ++arc)
      search.relax(from, graph.targets[arc], graph.weight(arc));
    while (!targets.empty() && search.is_settled(targets.front())) targets = targets.subspan(1);
  }
  return settled;
}

}  // namespace braid::algorithms
