// SPDX-License-Identifier: Apache-2.0
#include "base/env/cache_pool.h"

#include <algorithm>

#include "base/env/fork.h"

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

void CachePool::trim() {
  while (bytes_ > bytes_max_) {
    Member* oldest = nullptr;
    {
      const Lock lock(mutex_);
      if (evicting_ != nullptr || members_.empty()) return;
      oldest = std::ranges::min(members_, {}, [](Member* each) { return each->oldest_use.load(); });
      if (oldest->oldest_use == UINT64_MAX) return;
      evicting_ = oldest;
    }
    oldest->evict_oldest();  // may destroy other caches, which then leave
    ++evictions_;
    const Lock lock(mutex_);
    evicting_ = nullptr;
    evicted_.notify_all();
  }
}

}  // namespace braid::env
