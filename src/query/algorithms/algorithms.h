// SPDX-License-Identifier: Apache-2.0
// The algorithms. Each counts its working memory against the budget while it runs, and stops with
// the budget's error. None of them recurses. Each result has one value for each vertex.
// Layer: algorithms. Threads: pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "query/algorithms/digraph.h"
#include "query/algorithms/options.h"
#include "query/algorithms/team.h"

namespace braid::algorithms {

template <class Number>
struct Iterated {
  std::vector<Number> values;
  std::uint64_t iterations = 0;
  bool has_converged = false;
};

// For these two, the arcs of a vertex in `incoming` lead to the vertices that link to it.
/// `restarts` sums to 1, and is empty if all vertices are equally likely.
Result<std::vector<double>> page_rank(const Digraph& incoming, std::span<const double> restarts,
                                      const Options& options, const Team& team);
/// The PageRank of Neo4j's GDS, which is not normalised. Each source starts with its weight.
Result<Iterated<double>> additive_page_rank(const Digraph& incoming,
                                            std::span<const double> sources, const Options& options,
                                            const Team& team);

/// The sum of the dependencies of these sources. Requires: positive weights and no loops.
Result<std::vector<double>> dependencies(const Digraph& graph, std::span<const Vertex> sources,
                                         const Team& team);
/// Requires the same.
Result<std::vector<double>> betweenness(const Digraph& graph, const Options& options,
                                        const Team& team);

// These number their groups as renumber_groups() does.
Result<std::vector<Vertex>> weak_components(const Digraph& graph, Budget& budget);
Result<std::vector<Vertex>> strong_components(const Digraph& graph, Budget& budget);

struct Hierarchy {
  /// At least one partition. Each divides the communities of the next, and the last is the result.
  std::vector<std::vector<Vertex>> levels;
  std::vector<double> modularities;
  bool has_converged = false;

  /// What to add to the groups of each level, so that no two levels share a number: applications
  /// identify a community by its number alone. The last level has the numbers below `used`.
  std::vector<std::int64_t> offsets(std::int64_t used) const;
};
// These require an undirected graph. `start` is a partition to improve, or empty.
Result<Hierarchy> louvain(const Digraph& graph, std::vector<Vertex> start, const Options& options,
                          const Team& team);
/// Every community of every level is connected.
Result<Hierarchy> leiden(const Digraph& graph, std::vector<Vertex> start, const Options& options,
                         const Team& team);

/// Each vertex takes the label with the greatest weight among the targets of its arcs. `labels` are
/// below the size of the graph. `influence` multiplies the arcs that lead to a vertex, or is empty.
Result<Iterated<Vertex>> propagate_labels(const Digraph& graph, std::vector<Vertex> labels,
                                          std::span<const double> influence, const Options& options,
                                          const Team& team);

// These require an undirected graph without loops.
/// A triangle counts for a vertex with the weight of the opposite arc, which is a whole number.
Result<std::vector<std::uint64_t>> count_triangles(const Digraph& graph, const Team& team);
/// The share of the pairs of its neighbors that are linked, if a link weighs `full_weight`.
std::vector<double> clustering(const Digraph& graph, std::span<const std::uint64_t> triangles,
                               double full_weight = 1);
Result<std::vector<std::uint64_t>> core_numbers(const Digraph& graph, Budget& budget);

class Dijkstra;
/// Searches from the source, and returns the vertices that it has settled, by ascending distance.
/// It stops after the last of the `targets`, unless there are none.
Result<std::vector<Vertex>> shortest_paths(const Digraph& graph, Vertex source,
                                           std::span<const Vertex> targets, Dijkstra& search,
                                           Budget& budget);

}  // namespace braid::algorithms
