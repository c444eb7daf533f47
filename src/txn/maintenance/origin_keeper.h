// SPDX-License-Identifier: Apache-2.0
// Stores the blame of the values that were merged or may be, before a cleanup expires the versions
// that it is traced through.
// Threads: one.
#pragma once

#include "txn/maintenance/maintenance.h"

namespace braid::maintenance {

/// Traces the commits after CleanupCache::traced_up_to(), unless the options keep all history.
/// Returns false if it has yielded. Lack of space and damage in the old versions do not fail it,
/// since the cleanup may be their remedy. If it meets neither, the cleanup expires nothing that
/// later commits need for their tracing.
Result<bool> keep_origins(const write::Gateway& gateway, const CleanupOptions& options,
                          CleanupCache& cache, const ShouldYield& should_yield);
/// Traces the commits that came since keep_origins(), while new merges wait. It traces all merges
/// and a few other commits, and leaves the rest to the next cleanup.
Status keep_last_origins(const write::Gateway& gateway, const CleanupOptions& options,
                         CleanupCache& cache);

}  // namespace braid::maintenance
