// SPDX-License-Identifier: Apache-2.0
// Asks the caller of a fenced write where it may set a first fence, and puts the answers in the
// batch (commit::FenceLimits).
// Threads: the caller's.
#pragma once

#include <span>

#include "txn/write/gateway.h"

namespace braid::write {

/// For the batch's branch, if `method` commits to one. Requires: the batch has a fence.
void limit_first_fence(commit::MutationBatch& batch, Method method, const WriteOptions& options);
/// For the scopes of the operations. Call it after the other.
void limit_first_fence(commit::MutationBatch& batch, const Gateway& gateway,
                       std::span<const DomainRequest> operations);

}  // namespace braid::write
