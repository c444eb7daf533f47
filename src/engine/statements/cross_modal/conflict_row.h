// SPDX-License-Identifier: Apache-2.0
// Finds the row that made a transaction lose a conflict, for its error.
// Threads: any.
#pragma once

#include "engine/core/snapshot_core.h"
#include "engine/statements/cross_modal/staging_area.h"
#include "txn/write/conflict_place.h"

namespace braid::engine {

/// The conflict names the row if the caller may see it. `area` is that of the snapshot.
Error with_conflicting_row(const Error& conflict, const write::ConflictPlace& place,
                           const SnapshotCore& snapshot, const StagingArea& area);

}  // namespace braid::engine
