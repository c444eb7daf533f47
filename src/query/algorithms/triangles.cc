// SPDX-License-Identifier: Apache-2.0
// Counts triangles in O(m^1.5) steps by directing each edge to the vertex of higher degree.
#include <atomic>
#include <utility>

#include "query/algorithms/algorithms.h"

namespace braid::algorithms {

Result<std::vector<std::uint64_t>> count_triangles(const Digraph& graph, const Team& team) {
  constexpr std::size_t kPartSize = 512;
  datum::Reservation memory(team.budget());
  BRAID_TRY(memory.grow(graph.bytes() + ((sizeof(std::uint64_t) + team.lanes()) * graph.size())));
  Digraph upward;
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex) {
    BRAID_TRY(team.budget().step(1 + graph.degree(vertex)));
    for (std::size_t arc = graph.begin(vertex); arc < graph.end(vertex); ++arc) {
      const Vertex other = graph.targets[arc];
      if (std::pair(graph.degree(vertex), vertex) < std::pair(graph.degree(other), other))
        upward.add_arc(other, graph.weight(arc));
    }
    upward.finish_vertex();
  }
  std::vector<std::uint64_t> counts(graph.size());
  const auto add = [&counts](Vertex vertex, double weight) {
    std::atomic_ref(counts[vertex])
        .fetch_add(static_cast<std::uint64_t>(weight), std::memory_order_relaxed);
  };
  // For each lane, the weight of the arc from `first` to each vertex.
  std::vector<std::vector<std::uint8_t>> lanes(team.lanes());
  BRAID_TRY(team.run(graph.size(), kPartSize, [&](const Team::Part& part) -> Status {
    std::vector<std::uint8_t>& marks = lanes[part.lane];
    marks.resize(graph.size());
    for (auto first = static_cast<Vertex>(part.begin); first < part.end; ++first) {
      for (std::size_t arc = upward.begin(first); arc < upward.end(first); ++arc)
        marks[upward.targets[arc]] = static_cast<std::uint8_t>(upward.weight(arc));
      for (const Vertex second : upward.neighbors(first)) {
        BRAID_TRY(part.budget.step(1 + upward.degree(second)));
        double for_first = 0;
        double for_second = 0;
        for (std::size_t arc = upward.begin(second); arc < upward.end(second); ++arc) {
          const Vertex third = upward.targets[arc];
          if (marks[third] == 0) continue;
          for_first += upward.weight(arc);
          for_second += marks[third];
          add(third, marks[second]);
        }
        if (for_first == 0) continue;
        add(first, for_first);
        add(second, for_second);
      }
      for (const Vertex other : upward.neighbors(first)) marks[other] = 0;
    }
    return Unit{};
  }));
  return counts;
}

std::vector<double> clustering(const Digraph& graph, std::span<const std::uint64_t> triangles,
                               double full_weight) {
  std::vector<double> shares(graph.size());
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex) {
    const auto degree = static_cast<double>(graph.degree(vertex));
    if (degree < 2) continue;
    shares[vertex] =
        2 * static_cast<double>(triangles[vertex]) / (full_weight * degree * (degree - 1));
  }
  return shares;
}

}  // namespace braid::algorithms
