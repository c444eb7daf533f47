// SPDX-License-Identifier: Apache-2.0
// Connects one request to the graph's embedding endpoint.
// Threads: any.
#pragma once

#include <memory>

#include "embedding/vector_table.h"
#include "runtime/context.h"

namespace braid::engine {

class GraphCore;

/// Null if no endpoint is configured. A fetch ends at the limits, or when the graph closes.
std::shared_ptr<embedding::VectorTable> make_vector_table(GraphCore& core,
                                                          const datum::Budget::Limits& limits);

}  // namespace braid::engine
