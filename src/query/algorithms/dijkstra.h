// SPDX-License-Identifier: Apache-2.0
// The state of Dijkstra's search. Its user takes the vertices in order, and offers their arcs:
//
//   for (search.restart(source); !search.is_done();) {
//     const Vertex from = search.settle();
//     for (each arc of from) search.relax(from, target, weight);
//   }
//
// Vertices need not be known in advance, and a restart costs only as much as the last search.
// Layer: algorithms. Threads: one.
#pragma once

#include <cmath>
#include <functional>
#include <limits>
#include <utility>
#include <vector>

#include <boost/graph/detail/d_ary_heap.hpp>
#include <boost/property_map/function_property_map.hpp>

#include "query/algorithms/digraph.h"

namespace braid::algorithms {

class Dijkstra {
 public:
  static constexpr std::size_t kVertexBytes = 32;

  explicit Dijkstra(std::size_t size = 0) : states_(size) {}
  Dijkstra(const Dijkstra&) = delete;
  Dijkstra& operator=(const Dijkstra&) = delete;

  void add_vertex() { states_.emplace_back(); }

  void restart(Vertex source) {
    for (const Vertex vertex : reached_) states_[vertex] = {};
    reached_.assign(1, source);
    queue_ = Queue({{&states_}}, {{&states_}});
    states_[source] = {.distance = 0, .parent = source};
    queue_.push(source);
  }
  bool is_done() const { return queue_.empty(); }
  /// The vertex that settle() returns next. Its distance is final. Requires: !is_done().
  Vertex next() const { return queue_.top(); }
  Vertex settle() {
    const Vertex vertex = queue_.top();
    queue_.pop();
    states_[vertex].is_settled = true;
    return vertex;
  }
  /// Returns whether the arc gives its target a shorter distance.
  bool relax(Vertex from, Vertex to, double weight) {
    State& state = states_[to];
    const double distance = states_[from].distance + weight;
    if (distance >= state.distance) return false;
    state.parent = from;
    if (std::isinf(std::exchange(state.distance, distance))) {
      queue_.push(reached_.emplace_back(to));
    } else {
      queue_.update(to);
    }
    return true;
  }

  /// The source first. Empty before the first search.
  const std::vector<Vertex>& reached() const { return reached_; }
  bool is_settled(Vertex vertex) const { return states_[vertex].is_settled; }
  /// Infinite for a vertex that was not reached.
  double distance(Vertex vertex) const { return states_[vertex].distance; }
  /// The source is its own parent.
  Vertex parent(Vertex vertex) const { return states_[vertex].parent; }

 private:
  struct State {
    double distance = std::numeric_limits<double>::infinity();
    /// In the queue.
    std::size_t place = 0;
    Vertex parent = kNoVertex;
    bool is_settled = false;
  };
  template <auto kMember>
  struct MemberOf {
    std::vector<State>* states = nullptr;
    auto& operator()(Vertex vertex) const { return (*states)[vertex].*kMember; }
  };
  using Distances = boost::function_property_map<MemberOf<&State::distance>, Vertex, double&>;
  using Places = boost::function_property_map<MemberOf<&State::place>, Vertex, std::size_t&>;
  /// The choice among equally short paths depends on how this queue breaks ties.
  using Queue = boost::d_ary_heap_indirect<Vertex, 4, Places, Distances, std::less<>>;

  std::vector<State> states_;
  std::vector<Vertex> reached_;
  Queue queue_{{{&states_}}, {{&states_}}};
};

}  // namespace braid::algorithms
