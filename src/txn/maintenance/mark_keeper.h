// SPDX-License-Identifier: Apache-2.0
// Stores what merges read from history, before that history expires. So a cleanup never changes the
// outcome of a merge. Both steps only add facts, and can be interrupted and repeated.
// Threads: any.
#pragma once

#include <vector>

#include "storage/table/layers.h"
#include "txn/commit/sequencer.h"
#include "txn/history/store.h"
#include "txn/write/gateway.h"

namespace braid::maintenance {

/// Adds the merges and joins of earlier releases to the index, once. Call it before merge
/// references are deleted.
Status index_earlier_commits(const write::Gateway& gateway);

/// Marks the deletions and the moves of edges in the versions that the floors expire.
Status keep_removals(const history::Store& store, commit::Sequencer& sequencer,
                     const std::vector<table::Floor>& floors);

}  // namespace braid::maintenance
