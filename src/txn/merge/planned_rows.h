// SPDX-License-Identifier: Apache-2.0
// The rows that a planned commit would change, as a diff shows them.
// Threads: any.
#pragma once

#include <cstddef>
#include <vector>

#include "txn/merge/revision_commit.h"

namespace braid::merge {

/// Returns the first `limit` rows. A bulk merge has none, because it finds them while it commits.
Result<std::vector<RowDiff>> first_planned_rows(const history::CommitView& target,
                                                const PlannedCommit& planned, std::size_t limit);

}  // namespace braid::merge
