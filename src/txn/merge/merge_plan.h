// SPDX-License-Identifier: Apache-2.0
// Plans the commit of a merge, or of a change that is applied again. It finds the bases, the joined
// ids and the marks that three_way.h needs, and the marks that the commit leaves.
// Threads: any.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "braid/merge.h"
#include "storage/table/marks.h"
#include "txn/history/ancestry.h"
#include "txn/history/branches.h"
#include "txn/merge/conflicts.h"
#include "txn/merge/revision_commit.h"
#include "txn/merge/revision_lock.h"
#include "txn/merge/row_facts.h"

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
  /// MergeOptions::keep_both and MergeOptions::is_repeatable.
  bool keeps_both = false;
  bool is_repeatable = false;
  /// The change is that of a refresh (refreshed_references.h).
  bool is_refresh = false;
};

/// Rows whose merge the three recorded versions cannot decide.
struct RowCorrection {
  std::vector<std::pair<TableId, std::string>> rows = {};
  /// Sets them in the merged draft. It is empty if there are no such rows.
  std::function<Status(const CorrectedSides&, bool has_joins, Draft&, Conflicts&)> apply = {};
};
using FindCorrection = Result<RowCorrection> (*)(const history::Store&, const MergeInputs& commits,
                                                 const SideHistory&);

/// Merges `source` into `target`, the head of a branch. PlannedCommit::merge is absent if there is
/// nothing to merge. `store` outlives the plan. `branch` is the source's, or null for a revision.
Result<MergePlan> plan_merge_of(const history::Store& store, const history::CommitView& target,
                                const history::Revision& source, const manifest::Branch* branch,
                                const Decisions& decisions, const PlanContext& context,
                                FindCorrection find_correction);

/// Applies the change from `from` to `to` to the head of a branch, as a revert or cherry-pick does.
/// Only the rules `sum` and `edits` apply: `greatest` would cancel a revert. `replay` names the
/// commit for the marks of the numbers that change. A sum that already has that change conflicts.
Result<MergePlan> plan_replay(const history::Store& store, const history::CommitView& target,
                              const history::CommitView& from, const history::CommitView& to,
                              const table::Replay& replay, const Decisions& decisions,
                              const PlanContext& context);

}  // namespace braid::merge
