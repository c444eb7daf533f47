// SPDX-License-Identifier: Apache-2.0
// The methods of Graph that merge, revert and cherry-pick, and those of pending manual merges.
// Threads: any; those that write as commit_revision().
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "braid/merge.h"
#include "txn/history/branches.h"
#include "txn/merge/merge_plan.h"
#include "txn/merge/merge_session.h"
#include "txn/merge/revision_lock.h"
#include "txn/write/writer.h"

namespace braid::merge {

/// `operations` commit in the record of the merge, even if there is nothing to merge.
Result<MergeResult> merge_branch(const write::Writer& writer, RevisionLock& lock,
                                 std::string_view source, const MergeOptions& options,
                                 std::span<const DomainRequest> operations);
Result<MergeResult> plan_merge(const history::Store& store, const history::CommitView& target,
                               std::string_view source, const MergeOptions& options);
/// A revert or cherry-pick.
Result<MergeResult> replay_commit(const write::Writer& writer, RevisionLock& lock,
                                  const ReplayKind& kind, std::string_view revision,
                                  const MergeOptions& options);
/// What replay_commit() would return.
Result<MergeResult> preview_replay(const history::Store& store, const history::CommitView& target,
                                   const ReplayKind& kind, std::string_view revision,
                                   const MergeOptions& options);

/// The plan of a merge request, which ignores a pending manual merge. `store` outlives it.
Result<MergePlan> plan_requested_merge(const history::Store& store,
                                       const history::CommitView& target, std::string_view source,
                                       bool delete_source, const PlanContext& context,
                                       const MergeOptions& options = {});
using RequestPlanner = std::function<Result<MergePlan>(
    const history::Store& store, const history::CommitView& target, const PlanContext& context)>;
/// Commits what `plan` returns. `identity` tells a retry from another request.
Result<MergeResult> commit_planned(const write::Writer& writer, RevisionLock& lock,
                                   std::string_view identity, const MergeOptions& options,
                                   const RequestPlanner& plan,
                                   write::Method method = write::Method::merge);

Result<PendingMerge> pending_merge(const history::Store& store, const history::CommitView& target);
/// What is pending, without planning it.
struct PendingSource {
  /// PendingMerge::source. Empty if nothing is pending, or its source is gone.
  std::string source = {};
  bool is_replay = false;
};
Result<PendingSource> pending_source(const history::Store& store,
                                     const history::CommitView& target);
Result<PendingMerge> resolve_conflicts(const write::Writer& writer,
                                       const std::vector<ConflictResolution>& resolutions,
                                       const WriteOptions& options);
Status abort_merge(const write::Writer& writer, const WriteOptions& options);

}  // namespace braid::merge
