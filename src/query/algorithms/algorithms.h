// SPDX-License-Identifier: Apache-2.0
// The algorithms. Each returns one value for each vertex, counts its working memory against the
// budget while it runs, and stops with the budget's error. None of them recurses.
// Layer: algorithms. Threads: pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "query/algorithms/digraph.h"
#include "query/algorithms/options.h"
#include "query/datum/budget.h"

namespace braid::algorithms {

using datum::Budget;

Result<std::vector<double>> page_rank(const Digraph& graph, const Options& options, Budget& budget);
/// Requires: positive weights and no loops.
Result<std::vector<double>> betweenness(const Digraph& graph, const Options& options,
                                        Budget& budget);

// These number their groups as renumber_groups() does.
Result<std::vector<Vertex>> weak_components(const Digraph& graph, Budget& budget);
Result<std::vector<Vertex>> strong_components(const Digraph& graph, Budget& budget);
/// Requires: an undirected graph.
Result<std::vector<Vertex>> louvain(const Digraph& graph, const Options& options, Budget& budget);

// These require an undirected graph without loops.
Result<std::vector<std::uint64_t>> count_triangles(const Digraph& graph, Budget& budget);
Result<std::vector<std::uint64_t>> core_numbers(const Digraph& graph, Budget& budget);

struct PathTree {
  /// Infinite for a vertex that was not reached.
  std::vector<double> distances;
  /// The source is its own parent.
  std::vector<Vertex> parents;
};
Result<PathTree> shortest_paths(const Digraph& graph, Vertex source, Budget& budget);

}  // namespace braid::algorithms
