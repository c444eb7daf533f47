// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/rdf/index_cache.h"

#include "engine/core/snapshot_core.h"
#include "query/lang/sparql/rdf/quad_index.h"

namespace braid::engine {

RdfIndexCache::Key RdfIndexCache::key_for(const SnapshotCore& snapshot) {
  const manifest::Branch& branch = snapshot.branch();
  return {branch.incarnation, branch.head ? branch.head->position : Position{},
          snapshot.image().filter(), snapshot.root().layers->erased_at()};
}

RdfIndexCache::Index RdfIndexCache::find(const SnapshotCore& snapshot) {
  const Key key = key_for(snapshot);
  const env::Lock lock(mutex_);
  for (auto entry = entries_.begin(); entry != entries_.end(); ++entry) {
    if (entry->first != key) continue;
    entries_.splice(entries_.begin(), entries_, entry);
    return entry->second;
  }
  return nullptr;
}

void RdfIndexCache::add(const SnapshotCore& snapshot, Index built) {
  constexpr std::size_t kIndexesMax = 4;
  constexpr std::uint64_t kCachedBytesMax = std::uint64_t{1} << 30U;
  if (built->size_bytes() > kCachedBytesMax) return;
  const Key key = key_for(snapshot);
  std::list<std::pair<Key, Index>> evicted;  // freed after the lock is released
  const env::Lock lock(mutex_);
  evicted.swap(entries_);
  std::uint64_t bytes = built->size_bytes();
  entries_.emplace_back(key, std::move(built));
  for (const auto& [old, kept] : evicted) {
    const bool is_superseded =
        old.branch == key.branch && old.row_filter == key.row_filter && old.head <= key.head;
    if (is_superseded || old.erased_at < key.erased_at) continue;
    bytes += kept->size_bytes();
    if (bytes <= kCachedBytesMax && entries_.size() < kIndexesMax) entries_.emplace_back(old, kept);
  }
}

}  // namespace braid::engine
