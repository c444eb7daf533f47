// SPDX-License-Identifier: Apache-2.0
// Applies the change from `base` to `theirs` to `ours`: the computation behind merge, revert and
// cherry-pick. It reads only the rows that theirs wrote, unless the schema changes in a way that
// affects a whole table. A small change is merged in memory, and a large one by bulk_merge.h.
// Threads: any.
#pragma once

#include <vector>

#include "txn/history/branches.h"
#include "txn/merge/conflicts.h"
#include "txn/merge/merge_input.h"
#include "txn/merge/revision_commit.h"

namespace braid::merge {

struct ThreeWayResult {
  std::vector<MergeConflict> conflicts;
  std::vector<CombinedProperty> combined;
  std::vector<SchemaChange> schema;
  /// Absent if a conflict is unresolved.
  std::optional<PlannedCommit> commit;
};

struct PlanContext {
  /// If theirs wrote more than this, the merge is a bulk merge where the schemas allow it.
  commit::InlineBudget small = {};
  /// Released for a merge that is not small. Null for a plan that will not be committed.
  RevisionLock* lock = nullptr;
  /// Only a bulk merge reports to it.
  ProgressFunction progress = {};
  /// A revert or cherry-pick. It uses only the merge rule `sum`: `greatest` would cancel a revert.
  bool is_replay = false;
};

/// `ours` is the head of the target branch at its root.
Result<ThreeWayResult> three_way(const history::Store& store, const BaseVersions& bases,
                                 const history::CommitView& ours, const history::CommitView& theirs,
                                 MergeStrategy strategy, const Resolutions& resolutions,
                                 const PlanContext& context);

}  // namespace braid::merge
