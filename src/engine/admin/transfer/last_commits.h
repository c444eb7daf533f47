// SPDX-License-Identifier: Apache-2.0
// Makes the last commit group visible to a read-only handle. A live writer confirms the group by
// itself. After a crash, only the next writer can (docs/decisions/0029), so these functions then
// open the graph for writing. They fail with `unavailable` if neither happens.
// Threads: any.
#pragma once

#include "braid/graph.h"

namespace braid::engine {

class GraphCore;

namespace transfer {

Status await_last_commits(GraphCore& core);
Status show_last_commits(const Graph& graph);

}  // namespace transfer
}  // namespace braid::engine
