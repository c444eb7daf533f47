// SPDX-License-Identifier: Apache-2.0
// A cache that evicts its least recently used entries, within a pool of memory. Any thread that
// adds to any cache of the pool may evict an entry, and so destroy its value.
// Threads: any.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <utility>
#include <vector>

#include "base/env/cache_pool.h"

namespace braid::env {

/// The memory of an entry.
struct CacheCost {
  std::uint64_t bytes = 0;
  /// Objects that it keeps alive. Each counts once, however many entries of the cache name it.
  std::vector<std::pair<const void*, std::uint64_t>> shared = {};
  /// About how much of the charges (cache_charge.h) it keeps alive. The pool already counts them,
  /// so this only tells whether the entry is too large.
  std::uint64_t charged_bytes = 0;
};

struct CacheOptions {
  /// For a cache that is searched from end to end.
  std::size_t entries_max = SIZE_MAX;
  std::uint64_t bytes_max = UINT64_MAX;
  /// Called after entries were evicted, without the lock. It must not throw.
  std::function<void()> on_eviction = nullptr;
  CachePool* pool = &CachePool::of_process();
  /// Whether evicting its entries can release charges.
  bool holds_charges = false;
};

/// Several entries may have the same key. A key may point into its value.
template <class Key, class Value>
class Cache final : CachePool::Member {
 public:
  struct Entry;
  using Place = std::list<Entry>::iterator;
  using Index = std::multimap<Key, Place, std::less<>>;
  struct Entry {
    const Key& key() const { return indexed->first; }
    Value value;
    CacheCost cost = {};
    std::uint64_t last_use = 0;
    Index::iterator indexed = {};
  };

  /// Exclusive access to the entries, the most recently used first. Limits are enforced, and values
  /// are destroyed, when it ends. Its holder uses no other cache.
  class Access {
   public:
    explicit Access(Cache& cache) BRAID_NO_THREAD_ANALYSIS : cache_(cache) {
      cache_.mutex_.lock();
      first_bytes_ = cache_.bytes_;
    }
    ~Access() BRAID_NO_THREAD_ANALYSIS {
      const CacheOptions& options = cache_.options_;
      while (cache_.entries_.size() > options.entries_max || cache_.bytes_ > options.bytes_max)
        evict_oldest();
      cache_.oldest_use.store(begin() == end() ? UINT64_MAX : cache_.entries_.back().last_use,
                              std::memory_order_relaxed);
      const std::uint64_t bytes = cache_.bytes_;
      if (bytes != first_bytes_) options.pool->resize(first_bytes_, bytes);
      cache_.mutex_.unlock();
      dropped_.clear();
      if (has_evicted_ && options.on_eviction) options.on_eviction();
      if (bytes > first_bytes_ || has_new_charges_) options.pool->trim();
    }
    Access(const Access&) = delete;
    Access& operator=(const Access&) = delete;

    Place begin() { return cache_.entries_.begin(); }
    Place end() { return cache_.entries_.end(); }
    const Index& by_key() const { return cache_.index_; }
    Place find(const Key& key) {
      const auto found = by_key().find(key);
      return found == by_key().end() ? end() : found->second;
    }
    Value& use(Place place) {
      cache_.entries_.splice(begin(), cache_.entries_, place);
      place->last_use = cache_.options_.pool->now();
      return place->value;
    }
    /// Returns as set_cost() does.
    Place add(Key key, Value value, CacheCost cost = {}) {
      const Place place = dropped_.insert(dropped_.end(), Entry{std::move(value)});
      place->indexed = cache_.index_.emplace(std::move(key), place);
      cache_.entries_.splice(begin(), dropped_, place);
      use(place);
      return set_cost(place, std::move(cost));
    }
    /// Evicts an entry that would displace nearly all others, and then returns end().
    Place set_cost(Place place, CacheCost cost) {
      std::uint64_t total = cost.bytes + cost.charged_bytes;
      for (const auto& [object, bytes] : cost.shared) total += bytes;
      if (total > std::min(cache_.options_.bytes_max, cache_.options_.pool->bytes_max() / 4 * 3)) {
        evict(place);
        return end();
      }
      has_new_charges_ = cache_.holds_charges;
      cache_.count(cost);
      cache_.discount(std::exchange(place->cost, std::move(cost)));
      return place;
    }
    /// Returns the next one.
    Place erase(Place place) {
      cache_.discount(place->cost);
      cache_.index_.erase(place->indexed);
      dropped_.splice(dropped_.end(), cache_.entries_, place++);
      return place;
    }
    template <class Predicate>
    void erase_if(const Predicate& is_dropped) {
      for (Place at = begin(); at != end();) at = is_dropped(*at) ? erase(at) : std::next(at);
    }
    void evict(Place place) {
      erase(place);
      has_evicted_ = true;
    }
    void evict_oldest() {
      if (begin() != end()) evict(std::prev(end()));
    }

   private:
    Cache& cache_;
    std::uint64_t first_bytes_ = 0;
    std::list<Entry> dropped_;
    bool has_evicted_ = false;
    bool has_new_charges_ = false;
  };

  Cache() : Cache(CacheOptions()) {}
  explicit Cache(CacheOptions options) : options_(std::move(options)) {
    holds_charges = options_.holds_charges;
    options_.pool->join(*this);
  }
  ~Cache() override {
    options_.pool->leave(*this);
    options_.pool->resize(bytes_, 0);
  }
  Cache(const Cache&) = delete;
  Cache& operator=(const Cache&) = delete;

  Access access() { return Access(*this); }
  /// `Value()` if there is no entry.
  Value get(const Key& key) {
    Access entries(*this);
    const Place found = entries.find(key);
    return found == entries.end() ? Value() : entries.use(found);
  }
  /// Replaces an entry with that key.
  void put(Key key, Value value, std::uint64_t bytes) {
    Access entries(*this);
    if (const Place found = entries.find(key); found != entries.end()) entries.erase(found);
    entries.add(std::move(key), std::move(value), {bytes});
  }
  void clear() {
    access().erase_if([](const Entry& /*entry*/) { return true; });
  }

 private:
  struct SharedObject {
    std::size_t entries = 0;
    std::uint64_t bytes = 0;
  };

  void evict_oldest() override { access().evict_oldest(); }
  void count(const CacheCost& cost) {
    for (const auto& part : cost.shared) shared_.try_emplace(part.first);  // only this can throw
    bytes_ += cost.bytes;
    for (const auto& [object, bytes] : cost.shared) {
      SharedObject& known = shared_[object];
      ++known.entries;
      if (bytes > known.bytes) bytes_ += bytes - std::exchange(known.bytes, bytes);
    }
  }
  void discount(const CacheCost& cost) {
    bytes_ -= cost.bytes;
    for (const auto& part : cost.shared) {
      const auto known = shared_.find(part.first);
      if (--known->second.entries == 0) bytes_ -= shared_.extract(known).mapped().bytes;
    }
  }

  const CacheOptions options_;
  /// Guards the members below.
  Mutex mutex_;
  std::list<Entry> entries_;
  Index index_;
  std::map<const void*, SharedObject> shared_;
  std::uint64_t bytes_ = 0;
};

}  // namespace braid::env
