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

class CachePool {
 public:
  class Member {
   public:
    virtual ~Member() = default;
    virtual void evict_oldest() = 0;
    /// When that entry was last used; UINT64_MAX if there is none.
    std::atomic<std::uint64_t> oldest_use{UINT64_MAX};
  };

  CachePool() : CachePool(bytes_for(MemoryShare::kCaches)) {}
  explicit CachePool(std::uint64_t bytes_max) : bytes_max_(bytes_max) {}
  static CachePool& of_process();

  std::uint64_t bytes_max() const { return bytes_max_; }
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t evictions() const { return evictions_; }
  /// The most that is worth keeping of a stream, such as the log, whose older entries are rarely
  /// read again.
  std::uint64_t stream_bytes() const;

  // The rest is for Cache.
  void join(Member& member) BRAID_EXCLUDES(mutex_);
  /// Waits until no other thread is evicting from it.
  void leave(Member& member) BRAID_EXCLUDES(mutex_);
  /// Time advances only when a size changes, so that readers share no written memory.
  std::uint64_t now() const { return time_.load(std::memory_order_relaxed); }
  void resize(std::uint64_t old_bytes, std::uint64_t new_bytes) {
    bytes_ += new_bytes - old_bytes;
    ++time_;
  }
  /// Evicts until all fits, unless another thread is doing so. Requires: no cache is locked.
  void trim() BRAID_EXCLUDES(mutex_);

 private:
  const std::uint64_t bytes_max_;
  std::atomic<std::uint64_t> bytes_{0};
  std::atomic<std::uint64_t> time_{0};
  std::atomic<std::uint64_t> evictions_{0};
  Mutex mutex_;
  CondVar evicted_;
  std::vector<Member*> members_ BRAID_GUARDED_BY(mutex_);
  Member* evicting_ BRAID_GUARDED_BY(mutex_) = nullptr;
};

}  // namespace braid::env
