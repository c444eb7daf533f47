// SPDX-License-Identifier: Apache-2.0
// The rows of a snapshot as JSON Lines.
// Threads: any.
#pragma once

#include "engine/core/snapshot_core.h"

namespace braid::engine {

/// As Snapshot::export_jsonl(). It authorises the snapshot's caller.
Status export_jsonl(const SnapshotCore& snapshot, const ExportOptions& options,
                    const ExportSink& sink);

}  // namespace braid::engine
