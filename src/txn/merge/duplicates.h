// SPDX-License-Identifier: Apache-2.0
// Finds the rows that a merge would keep twice although they are likely to be one entity.
// Threads: any.
#pragma once

#include "braid/merge.h"
#include "txn/history/branches.h"

namespace braid::merge {

/// Sets MergeResult::duplicates of a plan. The search is bounded, and gives up if memory runs out.
Status find_duplicates(const history::Store& store, const history::CommitView& target,
                       MergeResult& plan);

}  // namespace braid::merge
