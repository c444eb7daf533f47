// SPDX-License-Identifier: Apache-2.0
// Calls a procedure of the embedding program, and checks what it takes and returns.
// Layer: runtime. Threads: one.
#pragma once

#include <vector>

#include "runtime/graph/graph_view.h"

namespace braid::runtime {

/// A procedure without results gives one empty row.
Result<std::vector<Datum::List>> call_procedure(const Procedure& procedure,
                                                const Datum::List& arguments, GraphView& graph);

}  // namespace braid::runtime
