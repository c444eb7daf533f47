// SPDX-License-Identifier: Apache-2.0
// What the rest of a statement tells about one comparison: its alternatives, and the tests of types
// that guard it. These show that values of another type are expected there.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "query/lang/cypher/syntax.h"
#include "query/plan/comparison_watch.h"

namespace braid::cypher {

struct ComparisonContext {
  algebra::Alternative alternative = {};
  /// Another alternative compares the same given value.
  bool is_tied = false;
  /// ComparisonWatch::Operand::admitted.
  std::array<functions::TypeSet, 2> admitted = {functions::kAnyType, functions::kAnyType};
  /// One operand is the default of the other, as in `coalesce(n.x, $none) = $none`.
  bool tests_default = false;
};

/// By the first byte and the length of the comparison.
using ComparisonContexts = std::map<std::pair<std::uint64_t, std::uint64_t>, ComparisonContext>;

ComparisonContexts comparison_contexts(const SyntaxTree& tree);

}  // namespace braid::cypher
