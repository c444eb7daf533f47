// SPDX-License-Identifier: Apache-2.0
// Betweenness centrality by Brandes' algorithm, from all sources or from a sample of them. Several
// sources are searched at a time, and their dependencies are then added in the order of the
// sources.
#include <algorithm>
#include <cmath>
#include <limits>
#include <memory>
#include <utility>

#include "query/algorithms/algorithms.h"
#include "query/algorithms/dijkstra.h"

namespace braid::algorithms {
namespace {

using Dependencies = std::vector<std::pair<Vertex, double>>;

class BrandesSearch {
 public:
  struct State {
    /// The number of shortest paths. In a grid of 520 by 520 vertices it would overflow a double.
    long double paths = 0;
    double distance = std::numeric_limits<double>::infinity();
    /// One plus the dependency of the source on this vertex; 0 until that is known.
    double flow = 0;
  };

  explicit BrandesSearch(const Digraph& graph)
      : graph_(graph),
        states_(graph.size()),
        by_weight_(graph.weights.empty() ? 0 : graph.size()) {}

  /// Its cost depends only on the part of the graph that the source reaches.
  Status find_dependencies(Vertex source, Budget& budget, Dependencies& out) {
    states_[source] = {.paths = 1, .distance = 0};
    BRAID_TRY(graph_.weights.empty() ? search_by_hops(source, budget)
                                     : search_by_weight(source, budget));
    out.clear();
    out.reserve(order_.size());
    for (std::size_t i = order_.size() - 1; i > 0; --i) {
      const Vertex vertex = order_[i];
      State& state = states_[vertex];
      if (std::isinf(state.paths)) {
        return Error(ErrorCode::resource_limit,
                     "two nodes have too many shortest paths to count; select a smaller graph")
            .with("resource", "shortest_path_count");
      }
      double dependency = 0;
      for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
        const State& next = states_[graph_.targets[arc]];
        if (next.flow > 0 && next.distance == state.distance + graph_.weight(arc))
          dependency += static_cast<double>(state.paths / next.paths) * next.flow;
      }
      if (dependency != 0) out.emplace_back(vertex, dependency);
      state.flow = 1 + dependency;
    }
    for (const Vertex vertex : order_) states_[vertex] = {};
    order_.clear();
    return Unit{};
  }

 private:
  /// Counts the paths over the arc. Returns whether it gives its target a shorter distance.
  bool extend(const State& from, std::size_t arc) {
    State& to = states_[graph_.targets[arc]];
    const double distance = from.distance + graph_.weight(arc);
    if (distance == to.distance) to.paths += from.paths;
    if (distance >= to.distance) return false;
    to = {.paths = from.paths, .distance = distance};
    return true;
  }

  Status search_by_hops(Vertex source, Budget& budget) {
    order_.push_back(source);
    for (std::size_t i = 0; i < order_.size(); ++i) {
      const Vertex vertex = order_[i];
      BRAID_TRY(budget.step(1 + graph_.degree(vertex)));
      for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
        if (extend(states_[vertex], arc)) order_.push_back(graph_.targets[arc]);
      }
    }
    return Unit{};
  }

  Status search_by_weight(Vertex source, Budget& budget) {
    for (by_weight_.restart(source); !by_weight_.is_done();) {
      const Vertex vertex = order_.emplace_back(by_weight_.settle());
      BRAID_TRY(budget.step(1 + graph_.degree(vertex)));
      for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
        const Vertex target = graph_.targets[arc];
        if (!by_weight_.is_settled(target) && extend(states_[vertex], arc))
          by_weight_.relax(vertex, target, graph_.weight(arc));
      }
    }
    return Unit{};
  }

  const Digraph& graph_;
  std::vector<State> states_;
  Dijkstra by_weight_;
  /// The vertices that were reached, by ascending distance.
  std::vector<Vertex> order_;
};

}  // namespace

Result<std::vector<double>> dependencies(const Digraph& graph, std::span<const Vertex> sources,
                                         const Team& team) {
  // The searches that are kept until they are added reach about this many vertices.
  constexpr std::size_t kKeptVertices = 1U << 18U;
  const std::size_t size = graph.size();
  const std::size_t lane_bytes = sizeof(BrandesSearch::State) + sizeof(Vertex) +
                                 (graph.weights.empty() ? 0 : Dijkstra::kVertexBytes);
  const std::size_t least = team.lanes() == 1 ? 1 : 2 * team.lanes();
  datum::Reservation memory(team.budget());
  const std::uint64_t array_bytes = (sizeof(double) + (team.lanes() * lane_bytes)) * size;
  BRAID_TRY(memory.grow(array_bytes));
  std::vector<double> scores(size);
  std::vector<std::unique_ptr<BrandesSearch>> lanes(team.lanes());
  const std::size_t most = team.lanes() == 1 || size == 0 ? 1 : kKeptVertices / size;
  std::vector<Dependencies> found(std::min(sources.size(), std::max(least, most)));
  BRAID_TRY(memory.grow(found.size() * size * sizeof(Dependencies::value_type)));
  while (!sources.empty()) {
    const std::size_t count = std::min(found.size(), sources.size());
    BRAID_TRY(team.run(count, 1, [&](const Team::Part& part) -> Status {
      auto& search = lanes[part.lane];
      if (search == nullptr) search = std::make_unique<BrandesSearch>(graph);
      return search->find_dependencies(sources[part.begin], part.budget, found[part.begin]);
    }));
    for (const Dependencies& of_source : std::span(found).first(count)) {
      for (const auto& [vertex, dependency] : of_source) scores[vertex] += dependency;
    }
    sources = sources.subspan(count);
  }
  return scores;
}

Result<std::vector<double>> betweenness(const Digraph& graph, const Options& options,
                                        const Team& team) {
  const Vertex size = graph.size();
  if (size < 3) return std::vector<double>(size);
  std::vector<Vertex> sources =
      options.samples < size ? shuffled_vertices(size, options.seed) : all_vertices(size);
  sources.resize(std::min<std::uint64_t>(size, options.samples));
  BRAID_ASSIGN(std::vector<double> scores, dependencies(graph, sources, team));
  double divisor = static_cast<double>(sources.size()) / size;
  if (options.is_normalized) {
    divisor *= (size - 1.0) * (size - 2.0);
  } else if (options.direction == algebra::Direction::both) {
    divisor *= 2;  // each pair was counted from both ends
  }
  for (double& score : scores) score /= divisor;
  return scores;
}

}  // namespace braid::algorithms
