// SPDX-License-Identifier: Apache-2.0
// The part of the condition `additions` that concerns the sources which loads have read.
// Threads: any.
#pragma once

#include "txn/merge/revision_commit.h"

namespace braid::review {

/// Whether the merge leaves the name, locations and options of each source of the target as they
/// are, and drops none. It may add a source that allows no loss of rows.
Result<bool> keeps_source_settings(const history::Store& store, const history::CommitView& target,
                                   const merge::PlannedCommit& planned);

}  // namespace braid::review
