// SPDX-License-Identifier: Apache-2.0
// Turns a Match into lookups, scans, expansions, filters and joins. From each promising start it
// greedily takes the step that is expected to leave the fewest rows, and keeps the cheapest plan.
// Layer: plan. Threads: pure functions.
#pragma once

#include "query/plan/optimizer/scope.h"

namespace braid::optimizer {

/// Defines the pattern's slots in `scope`. Subqueries in the conditions are left as they are.
Result<Relation> plan_match(algebra::Match match, Scope& scope, const Demand& demand,
                            const Context& context);

}  // namespace braid::optimizer
