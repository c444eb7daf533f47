// SPDX-License-Identifier: Apache-2.0
// Equivalent forms of a Match that can start from what one of its conditions says. The planner
// plans each of them, and takes one only if it expects much less work than for the Match itself.
//
//   x OR y              a Union of the matches with x, and of those with y but not x
//   n IN list, n = v    an Unwind of the distinct elements
//   EXISTS { pattern }  an Apply that matches that pattern first, with a Distinct
//   known nodes         a Join with the matches for all nodes, which are computed once
//
// Layer: plan. Threads: pure functions.
#pragma once

#include <optional>
#include <vector>

#include "query/plan/optimizer/scope.h"

namespace braid::optimizer {

/// One operator, followed by what is left of the Match.
struct MatchRewrite {
  /// Each branch of a Union, and the right side of a Join, is one Match. The last condition of a
  /// branch is its operand of the OR.
  Operator first;
  algebra::Match rest = {};
  /// The values of the input row that a Union may compute although the Match would not, and that
  /// can fail. A row for which one fails must run `original` instead.
  std::vector<Expression> early_values = {};
  const algebra::Match* original = nullptr;
};

/// The forms that start from one condition. Requires: the conditions are conjuncts_of() the Match.
std::vector<MatchRewrite> starts_from(std::size_t condition, const algebra::Match& match,
                                      const Scope& scope, const Context& context);

/// The Join, if the pattern has known nodes and a constant to start from. Requires: the same.
std::optional<MatchRewrite> decorrelated(const algebra::Match& match, const Scope& scope,
                                         const Context& context);

}  // namespace braid::optimizer
