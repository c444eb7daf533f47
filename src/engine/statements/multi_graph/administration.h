// SPDX-License-Identifier: Apache-2.0
// What the server and the command line need besides braid/multi_graph.h.
// Threads: any.
#pragma once

#include "braid/multi_graph.h"

namespace braid::engine {

/// False if multi_graph::recover() certainly has nothing to do on this handle. It reads no data.
bool may_need_multi_graph_recovery(const Graph& graph);

}  // namespace braid::engine
