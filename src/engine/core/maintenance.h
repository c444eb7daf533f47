// SPDX-License-Identifier: Apache-2.0
// Graph::cleanup() for callers that run it in turns. Threads: any.
#pragma once

#include "braid/graph.h"
#include "txn/maintenance/maintenance.h"

namespace braid::engine {

/// The caller has authorised it.
Result<CleanupReport> run_cleanup(GraphCore& core, const CleanupOptions& options,
                                  const maintenance::ShouldYield& should_yield = {});

}  // namespace braid::engine
