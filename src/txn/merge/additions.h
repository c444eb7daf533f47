// SPDX-License-Identifier: Apache-2.0
// The condition `additions` of a protected branch (docs/user/versions/merge-requests.md).
// Layer: merge. Threads: any.
#pragma once

#include "txn/merge/revision_commit.h"

namespace braid::merge {

/// Whether the merge only inserts rows, gives nodes labels and properties, appends sentences to
/// their texts, and lets values grow under their merge rules. A bulk merge may only insert. It
/// is false for all else that a merge can carry, such as a revert that changes no row.
Result<bool> only_adds(const history::Store& store, const history::CommitView& target,
                       const PlannedCommit& planned);

/// Whether the source has only appended to each value that the rule `edits` has combined. Any other
/// edit might have come out differently if it had seen the target's.
bool has_only_appended(const MergeResult& plan);

}  // namespace braid::merge
