// SPDX-License-Identifier: Apache-2.0
// When the reviews of a merge request allow its merge. Readers and the sequencer share these rules.
// Threads: pure functions.
#pragma once

#include <optional>
#include <vector>

#include "storage/manifest/branch_map.h"
#include "txn/domain/review/review_records.h"

namespace braid::domain {

/// A request is closed once one of its branches is deleted.
review::State present_state(const StoredRequest& request, const manifest::BranchMap& branches);
/// Gives an open request the head of its source and the requirements of its target, or closes it if
/// a branch is gone. Returns the protection of the target.
Result<std::optional<review::Protection>> bring_up_to_date(StoredRequest& request,
                                                           const commit::DomainView& view,
                                                           const manifest::BranchMap& branches);
/// Sets Review::counts from the request's commit and base.
void count_reviews(review::Request& request);

/// "not_open"; "source_moved" if `commit` is given and is not the head of the source.
std::optional<review::Blocker> state_blocker(const review::Request& request,
                                             const std::optional<CommitId>& commit = {});
/// "rejected" and "approvals". Requires: count_reviews().
std::vector<review::Blocker> review_blockers(const review::Request& request);
/// `precondition_failed` {reason, request, remedy}.
Error refusal_of(const review::Request& request, const review::Blocker& blocker);

}  // namespace braid::domain
