// SPDX-License-Identifier: Apache-2.0
#include "base/env/cache_pool.h"

#include <algorithm>
#include <utility>

#include "base/env/cache_charge.h"
#include "base/env/fork.h"
#include "base/env/heap_watch.h"

namespace braid::env {

CachePool& CachePool::of_process() { return per_process<CachePool>(); }

std::uint64_t CachePool::stream_bytes() const {
  return std::min(bytes_max_ / 8, std::uint64_t{16} << 20U);
}

void CachePool::join(Member& member) {
  const Lock lock(mutex_);
  members_.push_back(&member);
}

void CachePool::leave(Member& member) {
  const Lock lock(mutex_);
  std::erase(members_, &member);
  while (evicting_ == &member) evicted_.wait(mutex_);
}

bool CachePool::evict_one(bool only_charged, std::uint64_t used_before) {
  Member* oldest = nullptr;
  {
    const Lock lock(mutex_);
    for (Member* const each : members_) {
      const std::uint64_t used = each->oldest_use;
      if (used >= used_before || (only_charged && !each->holds_charges)) continue;
      oldest = each;
      used_before = used;
    }
    if (oldest == nullptr) return false;
    evicting_ = oldest;
  }
  oldest->evict_oldest();  // may destroy other caches, which then leave
  ++evictions_;
  const Lock lock(mutex_);
  evicting_ = nullptr;
  evicted_.notify_all();
  return true;
}

std::uint64_t CachePool::evict_down_to(std::uint64_t bytes) {
  const std::uint64_t started = ++time_;
  std::uint64_t count = 0;
  while (bytes_ > bytes && evict_one(false, started)) ++count;
  return count;
}

void CachePool::trim() {
  HeapWatch* const watch = heap_watch_;
  if (watch != nullptr && watch->is_due() && !is_trimming_.exchange(true)) {
    watch->check(*this);
    is_trimming_ = false;
  }
  // Running statements hold charges too, and no eviction frees those. The caches that have no part
  // in the charges therefore keep a quarter of the pool.
  for (bool has_evicted = true; has_evicted && bytes() > bytes_max_;) {
    if (is_trimming_.exchange(true)) return;
    has_evicted = evict_one(bytes_ <= bytes_max_ / 4, UINT64_MAX);
    is_trimming_ = false;
  }
}

void CacheCharge::resize(std::size_t bytes) {
  if (bytes != bytes_) CachePool::of_process().recharge(std::exchange(bytes_, bytes), bytes);
}

}  // namespace braid::env
