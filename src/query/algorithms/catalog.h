// SPDX-License-Identifier: Apache-2.0
// The names, options and results of the graph algorithms (docs/user/queries/algorithms.md).
// Layer: algorithms. Threads: constants and pure functions.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace braid::algorithms {

enum class Kind : std::uint8_t {
  page_rank,
  weak_components,
  strong_components,
  louvain,
  triangle_count,
  core_number,
  betweenness,
  distances,
  shortest_path,
  leiden,
  degree,
  clustering,
  label_propagation,
  nearest_neighbors,
  node_similarity,
};

/// An algorithm that computes one number for each node:
/// `CALL <procedure>([source,] options) YIELD node, <result>`.
struct Algorithm {
  Kind kind;
  std::string_view procedure;
  std::string_view result;
  /// Otherwise the result is an integer.
  bool is_float = false;
  /// Whether the first argument is a node. Only the nodes that it reaches get a row.
  bool takes_source = false;
  /// The options besides `labels` and `types`; `weight` implies `defaultWeight`. Unused entries are
  /// empty.
  std::array<std::string_view, 6> options = {};
};

// clang-format off
inline constexpr Algorithm kAlgorithms[] = {
    {Kind::page_rank, "algo.pageRank", "score", true, false,
     {"direction", "weight", "damping", "tolerance", "maxIterations", "sources"}},
    {Kind::weak_components, "algo.wcc", "component"},
    {Kind::strong_components, "algo.scc", "component", false, false, {"direction"}},
    {Kind::louvain, "algo.louvain", "community", false, false, {"weight", "resolution", "seed"}},
    {Kind::triangle_count, "algo.triangleCount", "triangles"},
    {Kind::core_number, "algo.kCore", "core"},
    {Kind::betweenness, "algo.betweenness", "score", true, false,
     {"direction", "weight", "normalized", "samples", "seed"}},
    {Kind::distances, "algo.distances", "distance", true, true, {"direction", "weight"}},
    {Kind::leiden, "algo.leiden", "community", false, false,
     {"weight", "resolution", "seed", "maxLevels"}},
    {Kind::degree, "algo.degree", "degree", true, false, {"direction", "weight"}},
    {Kind::clustering, "algo.clustering", "coefficient", true, false, {"directed"}},
    {Kind::label_propagation, "algo.labelPropagation", "community", false, false,
     {"direction", "weight", "maxIterations", "synchronous"}},
};
// clang-format on

inline constexpr std::string_view kProcedurePrefix = "algo.";

}  // namespace braid::algorithms
