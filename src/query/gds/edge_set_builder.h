// SPDX-License-Identifier: Apache-2.0
// Brings the edges of one type into the order of an EdgeSet, and combines parallel ones if asked.
// Layer: gds. Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "query/gds/projection.h"

namespace braid::gds {

/// How the values of parallel edges are combined. For `count`, the values are added too.
enum class Aggregation : std::uint8_t { none, single, count, min, max, sum };

struct ParallelEdges {
  bool are_combined = false;
  /// If they are combined: one for each property.
  std::map<std::string, Aggregation, std::less<>> aggregations = {};
};

/// `edges` is an EdgeSet in any order. The result does not depend on that order.
Result<std::shared_ptr<const EdgeSet>> finish_edges(EdgeSet edges, const ParallelEdges& parallel,
                                                    datum::Budget& budget);

}  // namespace braid::gds
