// SPDX-License-Identifier: Apache-2.0
// Plans a commit that returns some rows or properties of a branch to their state in a merge base.
// The schema stays.
// Threads: any.
#pragma once

#include "braid/review_types.h"
#include "txn/revise/merge_operation.h"

namespace braid::merge {

/// Errors: those of review::discard().
Result<MergePlan> plan_discard(const history::Store& store, const history::CommitView& source,
                               const review::Discard& what);

}  // namespace braid::merge
