// SPDX-License-Identifier: Apache-2.0
// Stores the blame of each merge before a cleanup expires the versions that it is traced through.
// Threads: one.
#pragma once

#include "txn/maintenance/maintenance.h"

namespace braid::maintenance {

/// Traces the merges after CleanupCache::traced_up_to(), unless the options keep all history.
/// Returns false if it has yielded. Lack of space and damage in the old versions do not fail it,
/// since the cleanup may be their remedy.
Result<bool> keep_origins(const write::Gateway& gateway, const CleanupOptions& options,
                          CleanupCache& cache, const ShouldYield& should_yield);

}  // namespace braid::maintenance
