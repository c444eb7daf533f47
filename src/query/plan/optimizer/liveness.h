// SPDX-License-Identifier: Apache-2.0
// Finds the last use of each slot, and counts the matches of steps whose results nothing reads.
// Layer: plan. Threads: pure functions.
#pragma once

#include <vector>

#include "query/plan/optimizer/switches.h"
#include "query/plan/relation.h"

namespace braid::optimizer {

/// Sets Operator::dropped, Expand::count_into and Aggregate::weights throughout a planned
/// statement.
void mark_last_uses(algebra::Statement& statement, const Switches& switches);

/// For each operator, whether one of its rows may stand for all that later operators cannot tell
/// apart. `is_collapsible` says so for the relation's results.
std::vector<bool> collapsible_outputs(algebra::Relation& relation, bool is_collapsible);

}  // namespace braid::optimizer
