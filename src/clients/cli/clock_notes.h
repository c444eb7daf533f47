// SPDX-License-Identifier: Apache-2.0
// What a command that writes reports about a clock that may be wrong.
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "braid/graph.h"
#include "clients/cli/command.h"

namespace braid::cli {

/// Call it before the command writes.
std::vector<std::string> clock_notes(const Arguments& arguments, const Graph& graph);

}  // namespace braid::cli
