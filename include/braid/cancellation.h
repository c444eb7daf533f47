// SPDX-License-Identifier: Apache-2.0
// What ends a running statement from outside: cancellation, and a shared limit on memory.
//
// Layer: value.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

namespace braid {

/// Ends the queries that were given a copy of it, with `cancelled`. cancel() may be called from any
/// thread and from a signal handler.
class Cancellation {
 public:
  void cancel() const { flag_->store(true, std::memory_order_relaxed); }
  bool is_cancelled() const { return flag_->load(std::memory_order_relaxed); }

 private:
  std::shared_ptr<std::atomic<bool>> flag_ = std::make_shared<std::atomic<bool>>(false);
};

/// A limit on the memory of several statements together. A statement that does not fit fails with
/// `resource_limit` if it alone exceeds the limit, and otherwise with `unavailable`.
struct MemoryPool {
  explicit MemoryPool(std::uint64_t limit) : bytes_max(limit) {}
  const std::uint64_t bytes_max;
  std::atomic<std::uint64_t> bytes_used{0};
};

}  // namespace braid
