// SPDX-License-Identifier: Apache-2.0
// Keeps a comparison of values of different types from showing a row. Cypher calls such values
// unequal, so the rule `row.level <> '2'` would hide nothing.
// Layer: engine. Threads: pure functions.
#pragma once

#include "query/plan/relation.h"

namespace braid::engine {

/// Gives each such comparison the truth value that hides the row, or makes it fail if neither does.
/// In a schemaless graph, a property can have several types. There, values stay unequal unless they
/// read the same, as 2 and '2' do.
void guard_comparisons(algebra::Expression& condition, bool is_schemaless,
                       algebra::Statement& statement);

}  // namespace braid::engine
