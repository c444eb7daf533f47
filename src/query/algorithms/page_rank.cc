// SPDX-License-Identifier: Apache-2.0
// PageRank by power iteration.
#include <algorithm>
#include <cmath>

#include "query/algorithms/algorithms.h"

namespace braid::algorithms {

Result<std::vector<double>> page_rank(const Digraph& graph, const Options& options,
                                      Budget& budget) {
  const Vertex size = graph.size();
  if (size == 0) return std::vector<double>();
  datum::Reservation memory(budget);
  BRAID_TRY(memory.grow(3 * sizeof(double) * size));
  std::vector<double> out_weights(size);
  for (Vertex vertex = 0; vertex < size; ++vertex) {
    for (std::size_t arc = graph.begin(vertex); arc < graph.end(vertex); ++arc)
      out_weights[vertex] += graph.weight(arc);
  }
  std::vector<double> ranks(size, 1.0 / size);
  std::vector<double> received(size);
  double change = 2;
  for (std::uint64_t round = 0; round < options.iterations_max && change >= options.tolerance;
       ++round) {
    double dangling = 0;
    for (Vertex vertex = 0; vertex < size; ++vertex) {
      BRAID_TRY(budget.step(1 + graph.degree(vertex)));
      const double rank = ranks[vertex];
      const double total = out_weights[vertex];
      if (total == 0) {
        dangling += rank;
        continue;
      }
      for (std::size_t arc = graph.begin(vertex); arc < graph.end(vertex); ++arc)
        received[graph.targets[arc]] += rank * (graph.weight(arc) / total);
    }
    const double shared = (1 - options.damping + options.damping * dangling) / size;
    double measured = 0;
    for (Vertex vertex = 0; vertex < size; ++vertex) {
      const double rank = shared + options.damping * received[vertex];
      measured += std::abs(rank - ranks[vertex]);
      ranks[vertex] = rank;
      received[vertex] = 0;
    }
    // In exact arithmetic the change shrinks at least by the damping factor. Applying that bound
    // ends the loop even if rounding errors exceed the tolerance.
    change = std::min(measured, change * options.damping);
  }
  return ranks;
}

}  // namespace braid::algorithms
