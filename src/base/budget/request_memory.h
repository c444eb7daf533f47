// SPDX-License-Identifier: Apache-2.0
// The part of a memory pool that one request holds.
// Layer: budget. Threads: any.
#pragma once

#include <cstdint>
#include <memory>

#include "base/budget/memory_queue.h"
#include "braid/cancellation.h"

namespace braid::base {

/// Another pointer to the same pool. Budgets that get it, or a copy of it, are summed up. If they
/// alone exceed the pool, they fail with `resource_limit` instead of `unavailable`. With a `place`,
/// they may wait for the memory of other requests.
std::shared_ptr<MemoryPool> request_share(std::shared_ptr<MemoryPool> pool,
                                          std::shared_ptr<MemoryQueue::Place> place = {});
/// That sum, in multiples of 64 KiB; 0 for any other pointer.
std::uint64_t share_bytes(const std::shared_ptr<MemoryPool>& share);

}  // namespace braid::base
