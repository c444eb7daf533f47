// SPDX-License-Identifier: Apache-2.0
// The options of one call of an algorithm (docs/user/queries/algorithms.md).
// Layer: algorithms. Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "query/algorithms/catalog.h"
#include "query/plan/relation.h"

namespace braid::algorithms {

/// Sums and products of weights up to this limit cannot overflow.
inline constexpr double kWeightMax = 1e100;

struct Options {
  /// If unset, all nodes or edges are selected.
  std::optional<std::vector<std::string>> labels;
  std::optional<std::vector<std::string>> types;
  algebra::Direction direction = algebra::Direction::outgoing;
  std::optional<std::string> weight;
  std::optional<double> default_weight;
  double damping = 0.85;
  double tolerance = 1e-9;
  std::uint64_t iterations_max = UINT64_MAX;
  double resolution = 1;
  std::uint64_t seed = 0;
  std::uint64_t samples = UINT64_MAX;
  bool is_normalized = false;
};

/// `given` is a map or null. Errors: `type_error` {option}.
Result<Options> parse_options(const Algorithm& algorithm, const datum::Datum& given);

}  // namespace braid::algorithms
