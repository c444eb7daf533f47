// SPDX-License-Identifier: Apache-2.0
// Refuses the merge of an undo that other work has overtaken.
//
// An undo on a branch deletes Ann's row. Meanwhile the target merges Bob, who found the same row,
// and that merge writes nothing. The three versions of the row cannot show that it must stay.
// Threads: any.
#pragma once

#include "txn/merge/merge_plan.h"

namespace braid::merge::undo {

/// Checks the undos that were made on the branch of either side, unless that is main.
/// `precondition_failed` {reason, commit} if one is stale. Adds a warning if that is unknown.
/// Requires: the plan is that of a merge into `target`, and has a commit.
Status check_merged_undos(const history::Store& store, const history::CommitView& target,
                          MergePlan& plan);

}  // namespace braid::merge::undo
