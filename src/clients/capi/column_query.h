// SPDX-License-Identifier: Apache-2.0
// Runs a read and copies the executor's columns into a table, without building rows.
// Layer: capi. Threads: any.
#pragma once

#include "braid/graph.h"
#include "clients/capi/table.h"
#include "engine/statements/query_cache.h"

namespace braid::capi {

/// Returns what Snapshot::query() returns. Of the options, only the limits on memory, time and
/// temporary files and the cancellation may be set.
Result<Table> query_columns(const Snapshot& snapshot, const engine::QueryText& query,
                            const Parameters& parameters, const QueryOptions& options);

}  // namespace braid::capi
