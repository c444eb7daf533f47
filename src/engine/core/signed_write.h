// SPDX-License-Identifier: Apache-2.0
// What a server does before and after a signed write (txn/write/nonce_ledger.h). Both functions do
// nothing for a handle whose caller has no nonce, or for a graph that is open for reading.
// Layer: core. Threads: any.
#pragma once

#include "braid/graph.h"

namespace braid::engine {

/// `unauthenticated` if a write stored the caller's nonce before the graph was opened.
Status check_nonce(const Graph& graph);
/// Appends a record with the caller's nonce, unless one of its commits has it. Call it before
/// answering: a write that failed or changed nothing could have an effect if it were replayed.
Status store_nonce(const Graph& graph);

}  // namespace braid::engine
