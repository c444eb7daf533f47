// SPDX-License-Identifier: Apache-2.0
// The steps that Louvain and Leiden share. Both move single vertices between communities while that
// raises the modularity, contract groups of vertices to one vertex each, and repeat.
// Layer: algorithms. Threads: one, apart from the parts that a Team runs.
#pragma once

#include <span>
#include <vector>

#include "query/algorithms/algorithms.h"

namespace braid::algorithms {

/// Sums of weights by group. It remembers the order in which the groups first got a weight.
class GroupWeights {
 public:
  static constexpr std::size_t kGroupBytes = sizeof(double) + sizeof(Vertex);

  explicit GroupWeights(std::size_t groups) : weights_(groups), groups_(groups + 1) {}

  /// Requires: a positive weight.
  void add(Vertex group, double weight) {
    groups_[count_] = group;
    count_ += weights_[group] == 0 ? 1U : 0U;
    weights_[group] += weight;
  }
  /// Adds the arcs of a vertex by the groups of their targets. It skips loops.
  void add_arcs(const Digraph& graph, Vertex vertex, std::span<const Vertex> groups) {
    for (std::size_t arc = graph.begin(vertex), end = graph.end(vertex); arc < end; ++arc) {
      const Vertex target = graph.targets[arc];
      const double weight = graph.weight(arc);
      if (target != vertex && weight != 0) add(groups[target], weight);
    }
  }
  void clear() {
    for (const Vertex group : groups()) weights_[group] = 0;
    count_ = 0;
  }
  std::span<const Vertex> groups() const { return {groups_.data(), count_}; }
  double weight(Vertex group) const { return weights_[group]; }

 private:
  std::vector<double> weights_;
  std::vector<Vertex> groups_;
  /// Of another type than the arrays, so that the compiler keeps it in a register.
  std::size_t count_ = 0;
};

/// The vertices of each group, in the order of `vertices`, as the arcs of a graph of the groups.
Digraph members_of(std::span<const Vertex> groups, Vertex count, std::span<const Vertex> vertices);

/// A graph whose vertices stand for groups of the original vertices.
class ContractedGraph {
 public:
  ContractedGraph(const Digraph& original, const Options& options, const Team& team)
      : graph_(&original), options_(options), team_(team), memory_(team.budget()) {}
  ContractedGraph(const ContractedGraph&) = delete;
  ContractedGraph& operator=(const ContractedGraph&) = delete;
  Status prepare();

  const Digraph& graph() const { return *graph_; }
  /// With the arcs inside the vertex. A loop counts twice.
  const std::vector<double>& degrees() const { return degrees_; }
  /// What the modularity expects between vertices whose degrees have the product 1.
  double expected_weight() const { return options_.resolution / total_; }

  /// Improves a partition. If `may_isolate`, a vertex can also leave for a new community.
  Status move_vertices(std::vector<Vertex>& communities, bool may_isolate) const;
  /// Makes each of the `count` groups a vertex, and adds that partition to `out`.
  Status contract(std::span<const Vertex> groups, Vertex count, Hierarchy& out);
  /// Adds the vertices themselves as a partition, if there is none yet.
  void finish(Hierarchy& out) const;

 private:
  /// Of the partition in which each vertex is a community.
  double modularity() const;

  const Digraph* graph_;
  Digraph contracted_;
  const Options& options_;
  const Team& team_;
  datum::Reservation memory_;
  std::uint64_t array_bytes_ = 0;
  std::vector<double> degrees_;
  double total_ = 0;
};

}  // namespace braid::algorithms
