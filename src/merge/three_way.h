// SPDX-License-Identifier: Apache-2.0
// Applies the change from `base` to `theirs` to `ours`: the computation behind merge, revert and
// cherry-pick. It reads only the rows that theirs wrote, unless the schema changes in a way that
// affects a whole table.
// Threads: any.
#pragma once

#include <span>
#include <vector>

#include "history/branches.h"
#include "merge/conflicts.h"
#include "merge/merged_table.h"
#include "merge/revision_commit.h"

namespace braid::merge {

struct ThreeWayResult {
  std::vector<MergeConflict> conflicts;
  std::vector<SchemaChange> schema;
  /// Absent if a conflict is unresolved.
  std::optional<PlannedCommit> commit;
};

/// `views[kOurs]` is the head of the target branch at `root`. Rows are compared with the merge of
/// `views[kBase]` and `other_bases`, declarations with `views[kBase]` alone.
Result<ThreeWayResult> three_way(const history::Store& store, const manifest::Root& root,
                                 const Sides<const history::CommitView*>& views,
                                 MergeStrategy strategy, const Resolutions& resolutions,
                                 std::span<const OtherBase> other_bases);

}  // namespace braid::merge
