// SPDX-License-Identifier: Apache-2.0
// Betweenness centrality by Brandes' algorithm, from all sources or from a sample of them.
#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <queue>
#include <utility>

#include "query/algorithms/algorithms.h"

namespace braid::algorithms {
namespace {

class BrandesSearch {
 public:
  struct State {
    /// The number of shortest paths. In a grid of 520 by 520 vertices it would overflow a double.
    long double paths = 0;
    double distance = std::numeric_limits<double>::infinity();
    /// One plus the dependency of the source on this vertex; 0 until that is known.
    double flow = 0;
  };
  using Entry = std::pair<double, Vertex>;

  BrandesSearch(const Digraph& graph, Budget& budget)
      : graph_(graph), budget_(budget), states_(graph.size()), is_settled_(graph.size()) {}

  /// Its cost depends only on the part of the graph that the source reaches.
  Status add_dependencies(Vertex source, std::vector<double>& scores) {
    states_[source] = {.paths = 1, .distance = 0};
    BRAID_TRY(graph_.weights.empty() ? search_by_hops(source) : search_by_weight(source));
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
      scores[vertex] += dependency;
      state.flow = 1 + dependency;
    }
    for (const Vertex vertex : order_) {
      states_[vertex] = {};
      is_settled_[vertex] = false;
    }
    order_.clear();
    return Unit{};
  }

 private:
  /// Returns whether the arc gives its target a shorter distance.
  bool relax(const State& from, std::size_t arc) {
    State& to = states_[graph_.targets[arc]];
    const double distance = from.distance + graph_.weight(arc);
    if (distance == to.distance) to.paths += from.paths;
    if (distance >= to.distance) return false;
    to = {.paths = from.paths, .distance = distance};
    return true;
  }

  Status search_by_hops(Vertex source) {
    order_.push_back(source);
    for (std::size_t i = 0; i < order_.size(); ++i) {
      const Vertex vertex = order_[i];
      BRAID_TRY(budget_.step(1 + graph_.degree(vertex)));
      for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
        if (relax(states_[vertex], arc)) order_.push_back(graph_.targets[arc]);
      }
    }
    return Unit{};
  }

  Status search_by_weight(Vertex source) {
    std::priority_queue<Entry, std::vector<Entry>, std::greater<>> queue;
    queue.emplace(0.0, source);
    while (!queue.empty()) {
      const Vertex vertex = queue.top().second;
      queue.pop();
      if (is_settled_[vertex]) continue;
      is_settled_[vertex] = true;
      order_.push_back(vertex);
      BRAID_TRY(budget_.step(1 + graph_.degree(vertex)));
      for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
        const Vertex target = graph_.targets[arc];
        if (!is_settled_[target] && relax(states_[vertex], arc))
          queue.emplace(states_[target].distance, target);
      }
    }
    return Unit{};
  }

  const Digraph& graph_;
  Budget& budget_;
  std::vector<State> states_;
  std::vector<bool> is_settled_;
  /// The vertices that were reached, by ascending distance.
  std::vector<Vertex> order_;
};

}  // namespace

Result<std::vector<double>> betweenness(const Digraph& graph, const Options& options,
                                        Budget& budget) {
  const Vertex size = graph.size();
  datum::Reservation memory(budget);
  BRAID_TRY(
      memory.grow((sizeof(BrandesSearch::State) + sizeof(double) + 3 * sizeof(Vertex)) * size +
                  sizeof(BrandesSearch::Entry) * graph.weights.size()));
  std::vector<double> scores(size);
  if (size < 3) return scores;
  std::vector<Vertex> sources =
      options.samples < size ? shuffled_vertices(size, options.seed) : all_vertices(size);
  sources.resize(std::min<std::uint64_t>(size, options.samples));
  BrandesSearch search(graph, budget);
  for (const Vertex source : sources) BRAID_TRY(search.add_dependencies(source, scores));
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
