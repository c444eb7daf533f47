// SPDX-License-Identifier: Apache-2.0
// Connects one request to the graph's embedding endpoint.
// Threads: any.
#pragma once

#include <memory>

#include "query/runtime/context.h"
#include "storage/search/embedding/vector_table.h"

namespace braid::engine {

class GraphCore;

/// Null if no endpoint is configured, unless `has_given` (WriteOptions::given_vectors). A fetch
/// ends at the limits, or when the graph closes.
std::shared_ptr<embedding::VectorTable> make_vector_table(GraphCore& core,
                                                          const datum::Budget::Limits& limits,
                                                          bool has_given = false);

/// Lets a read query embed the text of a vector search, if an endpoint is configured.
void embed_search_text(GraphCore& core, runtime::Request& request);
/// The same for a statement that writes, which only consults `vectors`. That may be null.
void embed_search_text(const std::shared_ptr<embedding::VectorTable>& vectors,
                       runtime::Request& request);

}  // namespace braid::engine
