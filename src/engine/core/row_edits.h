// SPDX-License-Identifier: Apache-2.0
// The request of Graph::apply(), for callers that do not commit it at once.
// Threads: any.
#pragma once

#include <vector>

#include "braid/operations.h"
#include "txn/write/write_operation.h"

namespace braid::engine {

class GraphCore;

/// The arguments outlive the request, and the request outlives its plans.
write::WriteRequest apply_request(GraphCore& core, const write::Writer& writer,
                                  const std::vector<GraphOperation>& operations,
                                  const Caller* caller);

}  // namespace braid::engine
