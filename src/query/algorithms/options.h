// SPDX-License-Identifier: Apache-2.0
// The options of one call of an algorithm (docs/user/queries/algorithms.md).
// Layer: algorithms. Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/algorithms/catalog.h"
#include "query/plan/relation.h"

namespace braid::algorithms {

/// Sums and products of weights up to this limit cannot overflow.
inline constexpr double kWeightMax = 1e100;

/// How two nodes are compared.
enum class Measure : std::uint8_t { jaccard, overlap, cosine, euclidean, pearson };
/// In any case of letters.
std::optional<Measure> measure_named(std::string_view name);

/// The cutoff that leaves out only the pairs that have nothing in common.
inline constexpr double kPositiveCutoff = 1e-42;

struct Options {
  /// Sorted. If unset, all nodes or edges are selected.
  std::optional<std::vector<std::string>> labels;
  std::optional<std::vector<std::string>> types;
  algebra::Direction direction = algebra::Direction::outgoing;
  /// Otherwise `direction` does not apply to undirected edge types, which lead both ways.
  bool is_direction_fixed = false;
  std::optional<std::string> weight;
  std::optional<double> default_weight;
  double damping = 0.85;
  double tolerance = 1e-9;
  std::uint64_t iterations_max = UINT64_MAX;
  double resolution = 1;
  std::uint64_t seed = 0;
  std::uint64_t samples = UINT64_MAX;
  bool is_normalized = false;
  /// Of PageRank: a list of nodes, element ids, or pairs of one and its weight. Null: all nodes.
  datum::Datum sources;
  std::uint64_t levels_max = UINT64_MAX;
  /// Louvain stops after a level that raises the modularity by less.
  double gain_min = 0;
  /// The randomness of Leiden's refinement.
  double theta = 0.01;
  bool is_synchronous = false;
  /// Of the clustering coefficient.
  bool is_directed = false;
  // Of the similarities.
  std::optional<std::string> property;
  std::optional<Measure> measure;
  std::uint64_t top_k = 10;
  /// Less similar pairs are left out.
  double cutoff = 0;
};

/// An entry of a list of PageRank's sources: a node, or a pair of a node and its weight.
struct WeightedSource {
  const datum::Datum& node;
  double weight = 1;
};
Result<WeightedSource> weighted_source(const datum::Datum& entry, std::string_view option);

/// `given` is a map or null. Errors: `type_error` {option}.
Result<Options> parse_options(const Algorithm& algorithm, const datum::Datum& given);

}  // namespace braid::algorithms
