// SPDX-License-Identifier: Apache-2.0
// The Louvain method: move single vertices while that raises the modularity, contract each
// community to one vertex, and repeat.
#include <utility>

#include "query/algorithms/modularity.h"

namespace braid::algorithms {

Result<Hierarchy> louvain(const Digraph& graph, std::vector<Vertex> start, const Options& options,
                          const Team& team) {
  ContractedGraph level(graph, options, team);
  BRAID_TRY(level.prepare());
  Hierarchy out;
  std::vector<Vertex> communities = start.empty() ? all_vertices(graph.size()) : std::move(start);
  while (!out.has_converged && out.levels.size() < options.levels_max) {
    BRAID_TRY(level.move_vertices(communities, /*may_isolate=*/false));
    const Vertex count = renumber_groups(communities);
    out.has_converged = count == level.graph().size();
    if (out.has_converged) break;
    BRAID_TRY(level.contract(communities, count, out));
    communities = all_vertices(count);
    const std::vector<double>& reached = out.modularities;
    out.has_converged = options.gain_min > 0 && reached.size() > 1 &&
                        reached.back() - reached[reached.size() - 2] < options.gain_min;
  }
  level.finish(out);
  return out;
}

}  // namespace braid::algorithms
