// SPDX-License-Identifier: Apache-2.0
// Runs a statement with `CALL { } IN TRANSACTIONS`. The clauses before a call stream their rows
// from one snapshot, and each batch of them is an ordinary write.
// Threads: any.
#pragma once

#include "braid/graph_types.h"
#include "engine/statements/query_cache.h"

namespace braid::engine {

class GraphCore;

/// Decided from the syntax alone. False under EXPLAIN.
bool runs_in_transactions(const QueryText& query);

/// Errors: those of Graph::execute(), with {key, transactions_committed}.
Result<StatementResult> execute_in_transactions(GraphCore& core, const QueryText& query,
                                                const Parameters& parameters,
                                                const MutateOptions& options);

}  // namespace braid::engine
