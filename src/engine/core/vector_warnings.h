// SPDX-License-Identifier: Apache-2.0
// Tells the client of a write about Receipt::vectors_missing and Receipt::vectors_stale.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "braid/graph_types.h"

namespace braid::engine {

std::vector<std::string> vector_warnings(const Receipt& receipt);
StatementResult with_vector_warnings(StatementResult result);

}  // namespace braid::engine
