// SPDX-License-Identifier: Apache-2.0
// The filter texts of apoc.path.*.
// Layer: apoc. Threads: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/plan/relation.h"

namespace braid::apoc {

struct EdgeFilter {
  /// Empty for all.
  std::string type;
  algebra::Direction direction = algebra::Direction::both;
};
/// `KNOWS>|<OWNS`. An empty text admits all edges.
Result<std::vector<EdgeFilter>> parse_edge_filters(std::string_view text);

struct LabelFilter {
  /// `+` allows a node and `-` denies it. `>` returns paths that end there, and `/` also stops.
  char role = '+';
  /// The node has all of them.
  std::vector<std::string> labels;
};
/// `+Person|-Robot|/City:Capital`.
Result<std::vector<LabelFilter>> parse_label_filters(std::string_view text);

/// The filters for successive steps, which commas separate. There is at least one.
Result<std::vector<std::string_view>> split_sequence(std::string_view text);

}  // namespace braid::apoc
