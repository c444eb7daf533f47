// SPDX-License-Identifier: Apache-2.0
// Tells the client of a write about Receipt::vectors_missing.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "braid/warning.h"

namespace braid::engine {

std::vector<Warning> vector_warnings(const Receipt& receipt);
StatementResult with_vector_warnings(StatementResult result);

}  // namespace braid::engine
