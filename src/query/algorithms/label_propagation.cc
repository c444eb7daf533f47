// SPDX-License-Identifier: Apache-2.0
// Label propagation. Normally a vertex sees the new labels of the vertices before it, so one thread
// updates them in order. The synchronous form, which LDBC Graphalytics defines, sees only the
// labels of the last iteration, and runs on all threads.
#include <memory>
#include <utility>

#include "query/algorithms/modularity.h"

namespace braid::algorithms {
namespace {

/// Of equally heavy labels, the synchronous form takes the smallest. The other form keeps its own,
/// or else takes the one that follows it: a preference that all vertices share would let one label
/// flood the graph in the first iteration.
Vertex heaviest_label(const GroupWeights& votes, Vertex own, bool is_synchronous) {
  const Vertex first = is_synchronous ? 0 : own;
  Vertex best = own;
  double most = 0;
  for (const Vertex label : votes.groups()) {
    const double weight = votes.weight(label);
    if (weight < most || (weight == most && label - first > best - first)) continue;
    best = label;
    most = weight;
  }
  return best;
}

}  // namespace

Result<Iterated<Vertex>> propagate_labels(const Digraph& graph, std::vector<Vertex> labels,
                                          std::span<const double> influence, const Options& options,
                                          const Team& team) {
  const Vertex size = graph.size();
  const bool is_synchronous = options.is_synchronous;
  const std::size_t threads = is_synchronous ? team.lanes() : 1;
  datum::Reservation memory(team.budget());
  BRAID_TRY(memory.grow(((2 * sizeof(Vertex)) + (threads * GroupWeights::kGroupBytes)) * size));
  Iterated<Vertex> out{std::move(labels), 0, size == 0};
  std::vector<Vertex> last;
  std::vector<std::unique_ptr<GroupWeights>> lanes(team.lanes());
  for (; out.iterations < options.iterations_max && !out.has_converged; ++out.iterations) {
    last = out.values;
    const std::span<const Vertex> seen = is_synchronous ? last : out.values;
    const auto update = [&](const Team::Part& part) -> Status {
      auto& votes = lanes[part.lane];
      if (votes == nullptr) votes = std::make_unique<GroupWeights>(size);
      for (auto vertex = static_cast<Vertex>(part.begin); vertex < part.end; ++vertex) {
        BRAID_TRY(part.budget.step(1 + graph.degree(vertex)));
        votes->clear();
        for (std::size_t arc = graph.begin(vertex); arc < graph.end(vertex); ++arc) {
          const Vertex target = graph.targets[arc];
          const double weight = graph.weight(arc) * (influence.empty() ? 1 : influence[target]);
          if (weight > 0) votes->add(seen[target], weight);
        }
        out.values[vertex] = heaviest_label(*votes, seen[vertex], is_synchronous);
      }
      return Unit{};
    };
    BRAID_TRY(team.run(size, is_synchronous ? kPartVertices : size, update));
    out.has_converged = last == out.values;
  }
  return out;
}

}  // namespace braid::algorithms
