// SPDX-License-Identifier: Apache-2.0
// Finds the last use of each slot, and counts the matches of steps whose results nothing reads.
// Layer: optimizer. Threads: pure functions.
#pragma once

#include "algebra/relation.h"

namespace braid::optimizer {

/// Sets Operator::dropped, Expand::count_into and Aggregate::weights throughout a planned
/// statement.
void mark_last_uses(algebra::Statement& statement);

}  // namespace braid::optimizer
