// SPDX-License-Identifier: Apache-2.0
// Opening a graph for a command that has an idempotency key, and may be a retry.
// Threads: any.
#pragma once

#include "braid/graph.h"
#include "cli/arguments.h"

namespace braid::cli {

/// As Graph::open(). But where another process holds the graph to the end of the wait and the
/// command's key is in use there, that is the news: `busy` {operation_id or position, holder}.
Result<Graph> open_to_change(const Invocation& asked, const OpenOptions& options);

}  // namespace braid::cli
