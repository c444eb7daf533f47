// SPDX-License-Identifier: Apache-2.0
// A *guard* is a test of parameters that switches a part of a condition on or off, as in
// `$x IS NULL OR n.p = $x`, a CASE or `coalesce($x, n.p)`. A statement is planned for each
// combination of its guards' outcomes, so that what remains can use an index.
// Layer: plan. Threads: pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "query/plan/relation.h"

namespace braid::optimizer {

/// The expressions that have guards as operands. They point into the relation.
std::vector<const algebra::Expression*> guarded_expressions(const algebra::Relation& relation);

// `parameters` may be empty, which decides no guard.
/// If it is equal for two lists of parameters, then so is the result of resolve_guards().
std::string guard_outcomes(std::span<const algebra::Expression* const> guarded,
                           std::span<const datum::Datum> parameters);
/// Requires: it is not planned yet.
void resolve_guards(algebra::Relation& relation, std::span<const datum::Datum> parameters);

}  // namespace braid::optimizer
