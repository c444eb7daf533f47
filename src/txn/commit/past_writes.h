// SPDX-License-Identifier: Apache-2.0
// What was written after a position, from the log: for a change that was prepared by a process that
// is gone, or before a group that failed, and with them the memory of recent writes; or whose keys
// are too many to list.
// Threads: pure functions.
#pragma once

#include <string>

#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "storage/table/layers.h"
#include "txn/commit/prepared_change.h"
#include "txn/commit/recent_writes.h"

namespace braid::commit {

/// Whether its footprint is tables, and its files tell better than those what it needs
/// (own_rows.h).
bool is_told_by_own_rows(const PreparedChange& change);

/// Whether a change was refused for being older than the memory of recent writes.
bool is_forgotten_history(const Error& refusal);

/// Names what of the change's footprint others wrote since it was prepared and up to the root's
/// position; empty if nothing. What is lost or damaged of log and fragments counts as written (C2).
/// Errors: reads that may succeed another time, and all of the state.
Result<std::string> touched_since(const PreparedChange& change, const log::CommitLog& log,
                                  const manifest::Root& root,
                                  const table::FragmentSource& fragments);

/// Whether nothing of the footprint was written up to the root's position. Where `recent` cannot
/// tell, it reads the rows that others wrote, unless that costs more than to build the change
/// again. Requires: `recent` has noted all that the root shows.
bool is_untouched(const PreparedChange& change, const RecentWrites& recent,
                  const log::CommitLog& log, const manifest::Root& root,
                  const table::FragmentSource& fragments);
/// Its keys and its written rows.
std::uint64_t size_of_change(const PreparedChange& change);

}  // namespace braid::commit
