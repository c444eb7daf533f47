// SPDX-License-Identifier: Apache-2.0
// Plans the commit of a merge, or of a change that is applied again. It finds the bases, the joined
// ids and the marks that three_way.h needs, and the marks that the commit leaves.
// Threads: any.
#pragma once

#include <optional>
#include <vector>

#include "braid/merge.h"
#include "storage/table/marks.h"
#include "txn/history/ancestry.h"
#include "txn/history/branches.h"
#include "txn/merge/conflicts.h"
#include "txn/merge/revision_commit.h"
#include "txn/merge/revision_lock.h"

namespace braid::merge {

struct PlanContext {
  /// If theirs wrote more than this, the merge is a bulk merge where the schemas allow it.
  commit::InlineBudget small = {};
  /// Released for a merge that is not small. Null for a plan that will not be committed.
  RevisionLock* lock = nullptr;
  /// Only a bulk merge reports to it.
  ProgressFunction progress = {};
  /// The commit to merge, if the source was resolved earlier.
  std::optional<CommitId> source = {};
};

struct MergePlan {
  MergeResult result;
  /// Absent if a conflict is unresolved.
  std::optional<PlannedCommit> commit;
};

/// How conflicts are decided. A resolution wins over the strategy.
struct Decisions {
  MergeStrategy strategy = MergeStrategy::kFail;
  /// Outlives the call; may be null.
  const Resolutions* resolutions = nullptr;
  /// A node that only the other side deleted, and that a resolution keeps, gets this side's edges.
  std::optional<Side> restores_edges = {};
};

/// Merges `source` into `target`, the head of a branch. PlannedCommit::merge is absent if there is
/// nothing to merge. `store` outlives the plan.
Result<MergePlan> plan_merge_of(const history::Store& store, const history::CommitView& target,
                                const history::Revision& source, const Decisions& decisions,
                                const PlanContext& context);

/// Applies the change from `from` to `to` to the head of a branch, as a revert or cherry-pick does.
/// Only the merge rule `sum` applies: `greatest` would cancel a revert. `replay` names the commit
/// for the marks of the numbers that change. A sum that already has that change conflicts.
Result<MergePlan> plan_replay(const history::Store& store, const history::CommitView& target,
                              const history::CommitView& from, const history::CommitView& to,
                              const table::Replay& replay, const Decisions& decisions,
                              const PlanContext& context);

}  // namespace braid::merge
