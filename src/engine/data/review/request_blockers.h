// SPDX-License-Identifier: Apache-2.0
// What keeps a request from being merged, by a person or by the queue.
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/util/references.h"
#include "engine/data/review/checks.h"
#include "engine/data/review/request_access.h"
#include "txn/merge/merge_plan.h"

namespace braid::review {

inline constexpr const char* kMergeTargetFirst =
    "run \"<@request update>\" and review the result; its strategy ours keeps the source's values, "
    "which are listed here as theirs"_refs;

/// Request::queue_reason if no condition has passed, and one could not run.
inline constexpr const char* kFailedCondition = "conditions";

/// engine::run_checks() for the plan of a request, which may bring only idle writes.
Result<engine::CheckRun> run_on_request(engine::GraphCore& core,
                                        const engine::CallerPointer& caller,
                                        const history::CommitView& target,
                                        const domain::StoredRequest& request,
                                        merge::PlannedCommit& planned,
                                        std::span<const Check> checks, bool warns);

/// Those that need no plan, of an open request.
Result<std::vector<Blocker>> blockers_before_plan(const history::Store& store,
                                                  const manifest::Root& root,
                                                  const engine::PresentRequest& present);

/// Adds the checks of the plan, and the blockers that follow from both. Returns
/// CheckRun::is_repeatable.
Result<bool> assess_plan(const engine::Permit& permit, engine::GraphCore& core,
                         const history::CommitView& target, const engine::PresentRequest& present,
                         merge::MergePlan& plan, bool warns, Readiness& out);

/// The attempts that the request's work item has left. Nullopt unless an item awaits its merge.
Result<std::optional<std::uint64_t>> attempts_left(const manifest::Root& root,
                                                   const domain::StoredRequest& request);

/// Adds the operations that end the request and its item. The sequencer verifies again all that
/// the plan has found. `allowed_by` is empty for a person's merge.
Status add_merge_operations(const history::Store& store, const history::CommitView& target,
                            const engine::PresentRequest& present, std::string_view allowed_by,
                            merge::PlannedCommit& planned);

}  // namespace braid::review
