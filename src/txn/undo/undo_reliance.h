// SPDX-License-Identifier: Apache-2.0
// Compares the rows that an undo changes with the footprints of other writes.
// Layer: undo. Threads: one.
#pragma once

#include <functional>
#include <vector>

#include "txn/undo/undo_changes.h"

namespace braid::merge::undo {

/// BuiltOn::relied.
Result<std::vector<CommitId>> find_relying_commits(const Scope& scope, Versions& versions,
                                                   const Changes& changes);

/// PlannedCommit::fits_writes for an undo. A write that lands after the plan may find one of its
/// rows, or be a merge that brings one without writing it. `store` outlives the result.
std::function<Result<bool>(const history::CommitView&)> check_of_later_writes(
    const history::Store& store, const history::CommitView& planned, const Changes& changes);

}  // namespace braid::merge::undo
