// SPDX-License-Identifier: Apache-2.0
// What a request demands of its branch, and the branch of it: fence, version, head. The gateway
// asks to spare the work; the committer's answer counts.
//
// Invariants
//   C16 The fences of a branch's commits and receipts never descend, and nobody deletes it under a
//       lower one. A clear (fences.h) starts the order again.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>

#include "storage/manifest/branch.h"
#include "storage/manifest/branch_map.h"
#include "txn/commit/batch.h"
#include "txn/commit/prepared_change.h"

namespace braid::commit {

manifest::StoredFence fence_of(const MutationBatch& batch);
/// "EPOCH:TOKEN", or "none".
std::string fence_text(const manifest::StoredFence& fence);

/// `stale_fence` {branch, expected, actual} if the branch has seen a higher fence than the batch's.
Status check_fence(const MutationBatch& batch, const manifest::Branch& branch);

/// The fence first: who was superseded is to stop, not to read again. Then `stale_version` and
/// `precondition_failed`, both {expected, actual}; `unsupported` for a version of a native scope.
Status check_conditions(const MutationBatch& batch, const std::optional<CommitId>& if_commit,
                        const manifest::Branch& branch);

/// The same of a change that was prepared for the branch a while ago; `not_found` {branch} if that
/// is gone.
Status check_conditions(const PreparedChange& change, const manifest::BranchMap& branches);

/// Whether the change was prepared under a schema that its branch no longer has, or assigned ids
/// that another schema change may have taken since (C25). Indexes and constraints count only if
/// they concern it.
bool has_stale_schema(const PreparedChange& change, const manifest::BranchMap& branches,
                      const manifest::Catalogs& catalogs);

/// Whether the batch has a higher fence than the branch: that is worth a record by itself.
bool raises_fence(const MutationBatch& batch, const manifest::Branch& branch);

/// Gives the batch's fence to its branch. False, and nothing is changed, if that is not there or
/// has a higher one.
[[nodiscard]] bool advance_fence(manifest::BranchMap& branches, const MutationBatch& batch);

}  // namespace braid::commit
