// SPDX-License-Identifier: Apache-2.0
// Warns a command that writes about a clock that may be wrong.
// Threads: one.
#pragma once

#include "braid/graph.h"
#include "cli/context.h"

namespace braid::cli {

void note_doubtful_clock(const Context& context, const Graph& graph);

}  // namespace braid::cli
