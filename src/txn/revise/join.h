// SPDX-License-Identifier: Apache-2.0
// Gives the new rows of a branch the ids that the target has for the same entities. An ordinary
// merge then combines them. joined_inputs.h serves the merges whose base has the earlier ids.
// Threads: any.
#pragma once

#include "braid/review_types.h"
#include "txn/revise/merge_operation.h"

namespace braid::merge {

/// `store` outlives the result.
Result<MergePlan> plan_join(const history::Store& store, const history::CommitView& source,
                            const review::Join& what);

/// Sets MergeResult::duplicates of a plan. The search is bounded, and gives up if memory runs out.
Status find_duplicates(const history::Store& store, const history::CommitView& target,
                       MergeResult& plan);

}  // namespace braid::merge
