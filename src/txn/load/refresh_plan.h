// SPDX-License-Identifier: Apache-2.0
// Applies the change between two versions of the sources to a branch (docs/refresh.md).
// Threads: any.
#pragma once

#include <string>
#include <vector>

#include "txn/merge/merge_plan.h"
#include "txn/merge/merge_session.h"

namespace braid::merge {

/// Two commits of the source branch.
struct RefreshedVersions {
  history::Revision before;
  history::Revision after;
};

Result<MergePlan> plan_refresh(const history::Store& store, const history::CommitView& target,
                               const RefreshedVersions& versions, Decisions decisions,
                               const PlanContext& context);
Result<MergePlan> plan_refresh(const history::Store& store, const history::CommitView& target,
                               const history::CommitView& from, const history::CommitView& to,
                               Decisions decisions, const PlanContext& context);

/// The session of a manual refresh of these sources, without resolutions.
MergeSession refresh_session(const RefreshedVersions& versions, std::vector<std::string> names);
/// Requires: the session is that of a refresh.
Result<MergePlan> plan_pending_refresh(const history::Store& store,
                                       const history::CommitView& target,
                                       const MergeSession& session);

}  // namespace braid::merge
