// SPDX-License-Identifier: Apache-2.0
// The Louvain method: move single vertices while that raises the modularity, contract each
// community to one vertex, and repeat.
#include <deque>
#include <numeric>
#include <utility>

#include "query/algorithms/algorithms.h"

namespace braid::algorithms {
namespace {

/// Sums the weights of arcs by the community of their targets. It skips loops.
class CommunityLinks {
 public:
  CommunityLinks(const Digraph& graph, const std::vector<Vertex>& communities)
      : graph_(graph), communities_(communities), weights_(graph.size()) {}

  void add_arcs_of(Vertex vertex) {
    for (std::size_t arc = graph_.begin(vertex); arc < graph_.end(vertex); ++arc) {
      if (graph_.targets[arc] == vertex || graph_.weight(arc) == 0) continue;
      const Vertex community = communities_[graph_.targets[arc]];
      if (weights_[community] == 0) linked_.push_back(community);
      weights_[community] += graph_.weight(arc);
    }
  }
  void clear() {
    for (const Vertex community : linked_) weights_[community] = 0;
    linked_.clear();
  }
  const std::vector<Vertex>& linked() const { return linked_; }
  double weight(Vertex community) const { return weights_[community]; }

 private:
  const Digraph& graph_;
  const std::vector<Vertex>& communities_;
  std::vector<double> weights_;
  std::vector<Vertex> linked_;
};

std::vector<double> weighted_degrees(const Digraph& graph) {
  std::vector<double> degrees(graph.size());
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex) {
    for (std::size_t arc = graph.begin(vertex); arc < graph.end(vertex); ++arc)
      degrees[vertex] += graph.weight(arc) * (graph.targets[arc] == vertex ? 2 : 1);
  }
  return degrees;
}

/// Returns the community of each vertex. A vertex is examined again only after a neighbor moves.
Result<std::vector<Vertex>> move_vertices(const Digraph& graph, const std::vector<double>& degrees,
                                          const Options& options, Budget& budget) {
  // Relative to the degree. Smaller gains may be rounding errors, which could cause endless moves.
  constexpr double kGainMin = 1e-9;
  std::vector<Vertex> communities = all_vertices(graph.size());
  const double total = std::accumulate(degrees.begin(), degrees.end(), 0.0);
  if (total == 0) return communities;
  std::vector<double> volumes = degrees;
  const std::vector<Vertex> order = shuffled_vertices(graph.size(), options.seed);
  std::deque<Vertex> queue(order.begin(), order.end());
  std::vector<bool> is_queued(graph.size(), true);
  CommunityLinks links(graph, communities);
  for (; !queue.empty(); queue.pop_front()) {
    const Vertex vertex = queue.front();
    is_queued[vertex] = false;
    BRAID_TRY(budget.step(1 + graph.degree(vertex)));
    links.clear();
    links.add_arcs_of(vertex);
    const double degree = degrees[vertex];
    const double penalty = options.resolution * (degree / total);
    const Vertex own = communities[vertex];
    Vertex best = own;
    double best_gain = links.weight(own) - penalty * (volumes[own] - degree) + kGainMin * degree;
    for (const Vertex community : links.linked()) {
      const double gain = links.weight(community) - penalty * volumes[community];
      if (gain <= best_gain) continue;
      best = community;
      best_gain = gain;
    }
    if (best == own) continue;
    volumes[own] -= degree;
    volumes[best] += degree;
    communities[vertex] = best;
    for (const Vertex neighbor : graph.neighbors(vertex)) {
      if (is_queued[neighbor] || communities[neighbor] == best) continue;
      is_queued[neighbor] = true;
      queue.push_back(neighbor);
    }
  }
  return communities;
}

/// Drops the arcs inside a community: they matter only for its degree, which the caller keeps.
Result<Digraph> contract(const Digraph& graph, const std::vector<Vertex>& communities, Vertex count,
                         Budget& budget) {
  std::vector<Vertex> first_member(count, kNoVertex);
  std::vector<Vertex> next_member(graph.size());
  for (Vertex vertex = 0; vertex < graph.size(); ++vertex)
    next_member[vertex] = std::exchange(first_member[communities[vertex]], vertex);
  Digraph contracted;
  datum::Reservation memory(budget);
  CommunityLinks links(graph, communities);
  for (Vertex community = 0; community < count; ++community) {
    links.clear();
    for (Vertex member = first_member[community]; member != kNoVertex;
         member = next_member[member]) {
      BRAID_TRY(budget.step(1 + graph.degree(member)));
      links.add_arcs_of(member);
    }
    for (const Vertex other : links.linked()) {
      if (other != community) contracted.add_arc(other, links.weight(other));
    }
    contracted.finish_vertex();
    BRAID_TRY(memory.resize(contracted.bytes()));
  }
  return contracted;
}

}  // namespace

Result<std::vector<Vertex>> louvain(const Digraph& graph, const Options& options, Budget& budget) {
  const std::uint64_t array_bytes = (3 * sizeof(double) + 6 * sizeof(Vertex)) * graph.size();
  datum::Reservation memory(budget);
  BRAID_TRY(memory.grow(array_bytes));
  std::vector<Vertex> result = all_vertices(graph.size());
  std::vector<double> degrees = weighted_degrees(graph);
  Digraph contracted;
  for (const Digraph* level = &graph;; level = &contracted) {
    BRAID_ASSIGN(std::vector<Vertex> communities, move_vertices(*level, degrees, options, budget));
    const Vertex count = renumber_groups(communities);
    if (count == level->size()) return result;
    for (Vertex& community : result) community = communities[community];
    std::vector<double> volumes(count);
    for (Vertex vertex = 0; vertex < level->size(); ++vertex)
      volumes[communities[vertex]] += degrees[vertex];
    degrees = std::move(volumes);
    BRAID_ASSIGN(contracted, contract(*level, communities, count, budget));
    BRAID_TRY(memory.resize(array_bytes + contracted.bytes()));
  }
}

}  // namespace braid::algorithms
