// SPDX-License-Identifier: Apache-2.0
// Dijkstra's search to some targets or to all nodes, and the distances between all pairs.
#include <algorithm>
#include <cmath>

#include "query/algorithms/dijkstra.h"
#include "query/gds/algorithm.h"

namespace braid::gds {
namespace {

using algorithms::Dijkstra;

Result<std::vector<Vertex>> read_targets(Config& config, const Selection& selection) {
  const Datum one = config.take("targetNode");
  const Datum several = config.take("targetNodes");
  if (one.is_null() == apoc::items_of(several).empty())
    config.refuse("targetNodes", "a node or a list of nodes, unless `targetNode` is given");
  std::vector<Vertex> targets;
  Value::List shown;
  for (const Datum& node : apoc::items_of(one.is_null() ? several : one)) {
    BRAID_ASSIGN(const Vertex target, selection.vertex_of(node, "targetNodes"));
    targets.push_back(target);
    shown.emplace_back(selection.element_id(target));
  }
  config.note("targetNodes", std::move(shown));
  std::ranges::sort(targets);
  targets.erase(std::ranges::unique(targets).begin(), targets.end());
  return targets;
}

/// 0 for the source, and for a vertex that was not reached. Requires: no parallel arcs.
double arc_weight(const Digraph& graph, Vertex parent, Vertex vertex) {
  if (parent == kNoVertex || parent == vertex) return 0;
  const std::span<const Vertex> neighbors = graph.neighbors(parent);
  const auto position = std::ranges::lower_bound(neighbors, vertex) - neighbors.begin();
  return graph.weight(graph.begin(parent) + static_cast<std::size_t>(position));
}

template <bool kHasTargets>
Result<Plan> plan_dijkstra(Config& config, const Selection& selection) {
  BRAID_ASSIGN(const Vertex source, selection.vertex_of(config.take("sourceNode"), "sourceNode"));
  config.note("sourceNode", selection.element_id(source));
  std::vector<Vertex> targets;
  if (kHasTargets) {
    BRAID_ASSIGN(targets, read_targets(config, selection));
  }
  const Traversal traversal{.weight = read_weight(config)};
  return Plan{[=, &selection](const Team& team, datum::Reservation& memory) -> Result<Outcome> {
    BRAID_ASSIGN(const Digraph graph, selection.fold(traversal, team, memory));
    BRAID_TRY(memory.grow(Dijkstra::kVertexBytes * graph.size()));
    Dijkstra search(graph.size());
    PathTree tree;
    BRAID_ASSIGN(tree.targets,
                 algorithms::shortest_paths(graph, source, targets, search, team.budget()));
    if (kHasTargets) {
      std::erase_if(tree.targets,
                    [&](Vertex vertex) { return !std::ranges::binary_search(targets, vertex); });
    }
    std::ranges::sort(tree.targets, {},
                      [&](Vertex vertex) { return std::pair(search.distance(vertex), vertex); });
    for (Vertex vertex = 0; vertex < graph.size(); ++vertex) {
      tree.parents.push_back(search.parent(vertex));
      tree.costs.push_back(search.distance(vertex));
      tree.steps.push_back(arc_weight(graph, search.parent(vertex), vertex));
    }
    return Outcome{.paths = std::move(tree),
                   .summarize = [](const Outcome&) { return Value::Object(); }};
  }};
}

/// Searches from one node after the other, as the rows are read. Without weights, GDS returns only
/// the pairs of different nodes that a path joins, and applications average their distances.
Status stream_all_pairs(const Call& call) {
  Config config = call.config();
  BRAID_ASSIGN(const Selection selection, read_selection(call, config));
  const Traversal traversal{.weight = read_weight(config)};
  BRAID_TRY(config.finish());
  BRAID_TRY(selection.ids().check_distinct());
  datum::Budget& budget = call.routine.budget;
  BRAID_ASSIGN(Digraph folded, selection.fold(traversal, Team(budget), call.routine.memory));
  BRAID_TRY(call.routine.memory.grow(Dijkstra::kVertexBytes * folded.size()));
  const auto search = std::make_shared<Dijkstra>(folded.size());
  call.routine.stream = [selection, &budget, search, graph = std::move(folded),
                         has_weights = traversal.weight.has_value(),
                         next = std::uint64_t{0}](Datum::List& row) mutable -> Result<bool> {
    const std::uint64_t size = graph.size();
    while (next < size * size) {
      const auto source = static_cast<Vertex>(next / size);
      const auto target = static_cast<Vertex>(next++ % size);
      if (target == 0) {
        BRAID_TRY(budget.step(size));
        BRAID_TRY(algorithms::shortest_paths(graph, source, {}, *search, budget));
      }
      const double distance = search->distance(target);
      if (!has_weights && (source == target || std::isinf(distance))) continue;
      row = {selection.ids().id(selection.projected()[source]),
             selection.ids().id(selection.projected()[target]), Datum::real(distance)};
      return true;
    }
    return false;
  };
  return Unit{};
}

}  // namespace

std::vector<Algorithm> path_algorithms() {
  return {{"shortestPath.dijkstra", Shape::paths, {}, {}, plan_dijkstra<true>},
          {"allShortestPaths.dijkstra", Shape::paths, {}, {}, plan_dijkstra<false>}};
}

void add_all_pairs(Registry& registry) {
  registry.add({"gds.allShortestPaths.stream",
                {kGraphName, kConfiguration},
                1,
                {{"sourceNodeId"}, {"targetNodeId"}, {"distance", Type::real}}},
               stream_all_pairs);
}

}  // namespace braid::gds
