// SPDX-License-Identifier: Apache-2.0
// What an operation that writes reports about a clock that may be wrong.
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "braid/graph.h"
#include "engine/operations/arguments.h"

namespace braid::ops {

/// Call it before the operation writes.
std::vector<std::string> clock_notes(const Arguments& arguments, const Graph& graph);

}  // namespace braid::ops
