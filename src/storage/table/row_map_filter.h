// SPDX-License-Identifier: Apache-2.0
// The bit filter of a RowMap and its copies. A row has the bit of its number modulo the size. The
// first filter is small, and a writer that finds it full moves to a larger one.
// Layer: table. Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/env/cache_charge.h"
#include "base/env/mutex.h"

namespace braid::table {

class RowMapFilter {
 public:
  static constexpr std::uint32_t kFirstWords = 32;

  /// Requires: both are powers of two. The size is the smaller one.
  RowMapFilter(std::uint32_t words, std::uint32_t words_max);

  const std::atomic<std::uint64_t>* words() const { return words_.data(); }
  std::uint32_t word_mask() const { return static_cast<std::uint32_t>(words_.size() - 1); }

  void add(std::uint32_t row) {
    const std::uint64_t bit = std::uint64_t{1} << (row % 64);
    const std::uint64_t before =
        words_[(row / 64) & word_mask()].fetch_or(bit, std::memory_order_relaxed);
    if ((before & bit) == 0 && can_grow()) bits_.fetch_add(1, std::memory_order_relaxed);
  }
  /// Whether it can grow, and one bit in 256 is set.
  bool is_full() const {
    return can_grow() && bits_.load(std::memory_order_relaxed) >= words_.size() / 4;
  }
  /// The next size, which the writers that leave this filter share. Each adds its own rows.
  std::shared_ptr<RowMapFilter> larger() BRAID_EXCLUDES(mutex_);

 private:
  bool can_grow() const { return words_.size() < words_max_; }

  const std::uint32_t words_max_;
  std::atomic<std::uint32_t> bits_{0};
  std::vector<std::atomic<std::uint64_t>> words_;
  const env::CacheCharge charge_;
  env::Mutex mutex_;
  std::weak_ptr<RowMapFilter> larger_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::table
