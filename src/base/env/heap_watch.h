// SPDX-License-Identifier: Apache-2.0
// Evicts from the caches when the allocator's total is too high, which limits the harm of memory
// that a cache holds without counting it. It suits only a program whose heap is Braid's alone.
//
// If the heap stays too large with empty caches, the limit rises by enough for them to work, and
// falls again with the heap. Evictions that cannot help are therefore not repeated.
// Threads: any; one at a time calls check().
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>

#include "base/env/clock.h"

namespace braid::env {

class CachePool;

class HeapWatch {
 public:
  /// `measure` returns the size of the heap, and does not throw.
  HeapWatch(const Clock& clock, std::function<std::uint64_t()> measure, std::uint64_t budget_bytes);

  /// Makes the pool of this process watch the allocator. Call it at most once, from main().
  static void start_for_process();

  /// Measurements take at most a hundredth of the time, and are rare while the heap is small.
  bool is_due() const { return clock_.steady_ns() >= next_ns_.load(std::memory_order_relaxed); }
  /// Measures, and evicts if necessary. Only CachePool::trim() calls it.
  void check(CachePool& pool);

  /// The last measurement.
  std::uint64_t heap_bytes() const { return heap_bytes_; }
  std::uint64_t evictions() const { return evictions_; }

 private:
  /// Leaves out what statements hold, because they have a limit of their own.
  std::uint64_t measure();
  std::uint64_t limit_bytes() const;
  /// Returns the new measurement.
  std::uint64_t evict(CachePool& pool, std::uint64_t bytes);

  const Clock& clock_;
  const std::function<std::uint64_t()> measure_;
  const std::uint64_t budget_bytes_;
  /// The smallest measurement since the caches were last emptied.
  std::uint64_t unevictable_bytes_ = 0;
  std::int64_t measuring_ns_ = 0;
  std::atomic<std::int64_t> next_ns_{0};
  std::atomic<std::uint64_t> heap_bytes_{0};
  std::atomic<std::uint64_t> evictions_{0};
};

}  // namespace braid::env
