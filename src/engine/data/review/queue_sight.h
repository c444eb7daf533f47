// SPDX-License-Identifier: Apache-2.0
// What the merge queue may do under row rules without an approval
// (docs/user/versions/merge-queue.md). It also implements row_authority.h.
//
// The *authors* of a request are its opener and the writers of its source. No condition passes a
// merge that joins, changes or attaches an edge to a row that is hidden from an author, or that may
// change who sees an old row.
// Threads: any.
#pragma once

#include <cstdint>

#include "engine/core/graph_core.h"
#include "txn/domain/review/review_records.h"
#include "txn/merge/revision_commit.h"

namespace braid::review {

enum class QueueSight : std::uint8_t {
  kMayPass,
  kNeedsApproval,
  /// Only a process with the policy can tell.
  kUnknown,
};

/// `caller`, who has advanced the queue, may be null.
Result<QueueSight> judge_sight(engine::GraphCore& core, const Caller* caller,
                               const history::Store& store, const history::CommitView& target,
                               const domain::StoredRequest& request,
                               const merge::PlannedCommit& planned);

}  // namespace braid::review
