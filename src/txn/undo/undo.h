// SPDX-License-Identifier: Apache-2.0
// Plans a revert (docs/user/versions/undo.md). It computes the history again without the named
// commits. It inverts one commit's change instead only where that is known to give the same result.
// Threads: any.
#pragma once

#include "txn/merge/merge_plan.h"
#include "txn/undo/undo_scope.h"

namespace braid::merge::undo {

/// `target` is the head of a branch. `store` outlives the plan. BuiltOn::branches has all branches,
/// whatever the caller may read. Requires: Undo::Kind::kCommit has a commit.
Result<MergePlan> plan_undo(const history::Store& store, const history::CommitView& target,
                            const Request& request, const Decisions& decisions,
                            const PlanContext& context);

/// The change of a commit against its first parent, or its inverse, applied to `target`.
Result<MergePlan> plan_commit_replay(const history::Store& store, const history::CommitView& target,
                                     const manifest::CommitRef& commit, bool is_revert,
                                     const Decisions& decisions, const PlanContext& context);

}  // namespace braid::merge::undo
