// SPDX-License-Identifier: Apache-2.0
// Graph::cleanup() for callers that run it in turns. Threads: any.
#pragma once

#include "braid/graph.h"
#include "txn/maintenance/maintenance.h"
#include "txn/projection/runner.h"

namespace braid::engine {

/// The caller has authorised it.
Result<CleanupReport> run_cleanup(GraphCore& core, const CleanupOptions& options,
                                  const maintenance::ShouldYield& should_yield = {});

/// Repairs the damaged index files of all heads. It deletes a search index file, which the next
/// advance of the projections writes again. A failure is left for a later call. Requires: a writer.
void repair_index_files(const history::Store& store, const projection::Runner& projections);

}  // namespace braid::engine
