// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/recent_terms.h"

#include <algorithm>

namespace braid::commit {
namespace {

constexpr std::size_t kTermBucketsMin = 64;
constexpr std::size_t kTermBucketsMax = 16'384;

std::uint64_t branch_term(BranchIncarnation branch, table::Term term) {
  return term + (branch.value * 0x9E3779B97F4A7C15U);
}

}  // namespace

void RecentTerms::grow() {
  const std::size_t size = buckets_.size();
  buckets_.resize(std::max(2 * size, kTermBucketsMin));
  for (std::size_t i = 0; i < size; ++i) {
    Bucket& low = buckets_[i];
    Bucket& high = buckets_[size + i];
    high.dropped = low.dropped;
    for (std::size_t way = 0; way < low.entries.size(); ++way) {
      if ((low.entries[way].hash & size) != 0) std::swap(low.entries[way], high.entries[way]);
    }
  }
}

void RecentTerms::add(BranchIncarnation branch, table::Term term, Position position) {
  if (added_ >= buckets_.size() && buckets_.size() < kTermBucketsMax) grow();
  const std::uint64_t hash = branch_term(branch, term);
  Bucket& bucket = buckets_[hash & (buckets_.size() - 1)];
  auto entry = std::ranges::find(bucket.entries, hash, &Entry::hash);
  if (entry == bucket.entries.end()) {
    entry = std::ranges::min_element(bucket.entries, {}, &Entry::position);
    bucket.dropped = std::max(bucket.dropped, entry->position);
    // The positions of a failed group are used again, so an earlier write can have a later one.
    *entry = {hash, bucket.dropped};
    ++added_;
  }
  entry->position = std::max(entry->position, position);
}

Position RecentTerms::last_write(BranchIncarnation branch, table::Term term) const {
  if (buckets_.empty()) return {};
  const std::uint64_t hash = branch_term(branch, term);
  const Bucket& bucket = buckets_[hash & (buckets_.size() - 1)];
  const auto entry = std::ranges::find(bucket.entries, hash, &Entry::hash);
  return entry == bucket.entries.end() ? bucket.dropped : entry->position;
}

}  // namespace braid::commit
