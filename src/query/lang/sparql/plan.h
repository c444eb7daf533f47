// SPDX-License-Identifier: Apache-2.0
// The physical plan. Each step of a pipeline extends the solutions of the steps before it.
// Layer: sparql. Threads: one.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "query/lang/sparql/runtime.h"

namespace braid::sparql {

struct Step;
using Pipeline = std::vector<Step>;

struct Step {
  enum class Kind : std::uint8_t {
    kMatch,
    kPath,
    kFilter,
    kBind,
    kUnion,
    kOptional,
    kGraph,
    kHashJoin,
    kMinus,
    kValues,
    kService,
    kGroup,
    kSort,
    kDistinct,
    kSlice
  };
  Kind kind = Kind::kMatch;
  const Pattern* pattern = nullptr;
  const Query* query = nullptr;
  Quad nodes = {};
  std::vector<const Expression*> expressions = {};
  std::vector<Pipeline> inputs = {};
  /// The variables that a hash table stores, and those that it is keyed by.
  std::vector<Variable> columns = {};
  std::vector<Variable> keys = {};
  /// The variables that count as constants. A hash table is built again when they change.
  std::vector<Variable> fixed = {};
  /// Matches for each incoming solution.
  double estimate = 0;
  /// The step before is a BIND on the same solution.
  bool follows_bind = false;
};

struct Plan {
  Pipeline root;
  std::map<const Pattern*, Pipeline> exists;
};

/// Without the index, only a pattern that needs it has an estimate of this or more.
inline constexpr double kScanEstimate = 1e4;

/// `filters_last`: each filter sees only the complete solutions of its group.
Plan make_plan(Runtime& runtime, bool filters_last = false);
/// How many matches a triple or a path has for one solution that binds these variables.
double estimate_matches(Runtime& runtime, const Pattern& pattern, const Variables& bound);

}  // namespace braid::sparql
