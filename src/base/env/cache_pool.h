// SPDX-License-Identifier: Apache-2.0
// The memory that the caches of all graphs share (cache.h). When it is full, the least recently
// used entry of any cache is evicted.
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <vector>

#include "base/env/memory_limit.h"
#include "base/env/mutex.h"

namespace braid::env {

class HeapWatch;

class CachePool {
 public:
  class Member {
   public:
    virtual ~Member() = default;
    virtual void evict_oldest() = 0;
    /// When that entry was last used; UINT64_MAX if there is none.
    std::atomic<std::uint64_t> oldest_use{UINT64_MAX};
    /// See CacheOptions. It is set before the cache joins.
    bool holds_charges = false;
  };

  CachePool() : CachePool(bytes_for(MemoryShare::kCaches)) {}
  explicit CachePool(std::uint64_t bytes_max) : bytes_max_(bytes_max) {}
  static CachePool& of_process();

  std::uint64_t bytes_max() const { return bytes_max_; }
  std::uint64_t bytes() const { return bytes_ + charged_bytes_; }
  /// The same without the charges (cache_charge.h).
  std::uint64_t entry_bytes() const { return bytes_; }
  std::uint64_t evictions() const { return evictions_; }
  /// The most that is worth keeping of a stream, such as the log, whose older entries are rarely
  /// read again.
  std::uint64_t stream_bytes() const;

  /// From now on, trim() also evicts for the watch, which outlives its use.
  void set_heap_watch(HeapWatch* watch) { heap_watch_ = watch; }
  /// Null if there is none.
  const HeapWatch* heap_watch() const { return heap_watch_; }
  /// Evicts until all fits, unless another thread is doing so. Requires: no cache is locked.
  void trim() BRAID_EXCLUDES(mutex_);

  /// Only for HeapWatch::check(). Evicts until entry_bytes() is at most `bytes`, but no entry that
  /// is used meanwhile. Returns the number of evicted entries.
  std::uint64_t evict_down_to(std::uint64_t bytes) BRAID_EXCLUDES(mutex_);

  // The rest is for Cache and CacheCharge.
  void join(Member& member) BRAID_EXCLUDES(mutex_);
  /// Waits until no other thread is evicting from it.
  void leave(Member& member) BRAID_EXCLUDES(mutex_);
  /// Time advances only when a size changes, so that readers share no written memory.
  std::uint64_t now() const { return time_.load(std::memory_order_relaxed); }
  void resize(std::uint64_t old_bytes, std::uint64_t new_bytes) {
    bytes_ += new_bytes - old_bytes;
    ++time_;
  }
  void recharge(std::uint64_t old_bytes, std::uint64_t new_bytes) {
    charged_bytes_.fetch_add(new_bytes - old_bytes, std::memory_order_relaxed);
  }

 private:
  /// Returns false if those caches have no entry that was last used before that time.
  bool evict_one(bool only_charged, std::uint64_t used_before) BRAID_EXCLUDES(mutex_);

  const std::uint64_t bytes_max_;
  std::atomic<std::uint64_t> bytes_{0};
  std::atomic<std::uint64_t> time_{0};
  std::atomic<std::uint64_t> evictions_{0};
  std::atomic<HeapWatch*> heap_watch_{nullptr};
  /// Only the thread that has set it evicts.
  std::atomic<bool> is_trimming_{false};
  Mutex mutex_;
  CondVar evicted_;
  std::vector<Member*> members_ BRAID_GUARDED_BY(mutex_);
  Member* evicting_ BRAID_GUARDED_BY(mutex_) = nullptr;
  /// It changes often, so it is far from `time_`, which every use of a cache reads.
  std::atomic<std::uint64_t> charged_bytes_{0};
};

}  // namespace braid::env
