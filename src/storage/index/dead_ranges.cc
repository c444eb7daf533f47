// SPDX-License-Identifier: Apache-2.0
#include "storage/index/dead_ranges.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/table/table_version.h"

namespace braid::index {
namespace {

// A shorter run is read about as fast as it is skipped. The limit rises with the number of ranges,
// because a lookup that meets a run copies all of them.
constexpr std::uint64_t kDeadRunEntriesMin = 8;
constexpr std::size_t kDeadRangesPerRunEntry = 4;
// Catching up with one log record costs about as much as reading this many dead entries.
constexpr std::uint64_t kDeadEntriesPerRecord = 2;
constexpr std::size_t kDeadRangeBytes = 128;  // without its keys
// Concurrent statements read slightly different snapshots of a branch.
constexpr std::size_t kDeadRangeVersionsMax = 8;

}  // namespace

void DeadRanges::add(KeyRange range) {
  auto at = ends.upper_bound(range.begin);
  if (at != ends.begin() && std::prev(at)->second >= range.begin) range.begin = (--at)->first;
  for (; at != ends.end() && at->first <= range.end; at = ends.erase(at))
    range.end = std::max(range.end, at->second);
  ends.emplace_hint(at, std::move(range.begin), std::move(range.end));
}

void DeadRanges::remove(const KeyRange& entry) {
  auto at = ends.upper_bound(entry.begin);
  if (at == ends.begin() || std::prev(at)->second <= entry.begin) return;
  --at;
  if (entry.end < at->second) ends.emplace(entry.end, at->second);
  at->second = entry.begin;
  if (at->first == at->second) ends.erase(at);
}

std::shared_ptr<const DeadRanges> DeadRangeCache::find(base::Hash128 source,
                                                       const table::Image& image) {
  auto cached = cached_.access();
  auto best = cached.end();
  std::uint64_t best_gain = 0;
  for (auto at = cached.begin(); at != cached.end(); ++at) {
    const DeadRanges& ranges = *at->value;
    if (ranges.source != source ||
        table::shared_up_to(ranges.lineage, image.lineage()) < ranges.position())  // I9
      continue;
    const std::uint64_t records = image.lineage().front().up_to.value - ranges.position().value;
    const std::uint64_t worth = ranges.entries / kDeadEntriesPerRecord;
    if (worth <= records || worth - records <= best_gain) continue;
    best = at;
    best_gain = worth - records;
  }
  return best == cached.end() ? nullptr : cached.use(best);
}

void DeadRangeCache::add(const std::shared_ptr<const DeadRanges>& ranges) {
  std::size_t bytes = sizeof(DeadRanges);
  for (const auto& [begin, end] : ranges->ends)
    bytes += kDeadRangeBytes + begin.size() + end.size();
  auto cached = cached_.access();
  std::size_t versions = 1;
  cached.erase_if([&](const auto& other) {
    return other.value->source == ranges->source &&
           other.value->lineage.front().branch == ranges->lineage.front().branch &&
           ++versions > kDeadRangeVersionsMax;
  });
  cached.add(ranges->source.low, ranges, {bytes});
}

Result<std::unique_ptr<DeadRunSkipper>> DeadRunSkipper::open(std::shared_ptr<DeadRangeCache> cache,
                                                             const table::Image& image,
                                                             TableId table, std::string_view name,
                                                             const CatchUp& catch_up) {
  DeadRanges ranges;
  BRAID_ASSIGN(ranges.source, table::origin_of(image, table));
  ranges.source += base::xxh3_128(name);
  const std::shared_ptr<const DeadRanges> known = cache->find(ranges.source, image);
  if (known != nullptr) ranges = *known;
  const bool is_behind = known != nullptr && known->position() < image.lineage().front().up_to;
  if (is_behind && catch_up) BRAID_TRY(catch_up(ranges));
  ranges.lineage.assign(image.lineage().begin(), image.lineage().end());
  // A transaction that has written nothing shares what it finds with its branch.
  if (ranges.lineage.size() > 1 && ranges.lineage[1].up_to == ranges.position())
    ranges.lineage.erase(ranges.lineage.begin());
  auto skipper = std::make_unique<DeadRunSkipper>(
      table::is_cacheable(image) ? std::move(cache) : nullptr, std::move(ranges));
  skipper->is_changed_ = is_behind;
  return skipper;
}

DeadRunSkipper::~DeadRunSkipper() {
  end_run();
  if (is_changed_ && cache_ != nullptr)
    cache_->add(std::make_shared<const DeadRanges>(std::move(ranges_)));
}

const KeyRange* DeadRunSkipper::extend_run(KeyRange entry) {
  const auto next = ranges_.ends.upper_bound(entry.begin);
  const bool is_known = next != ranges_.ends.begin() && entry.begin < std::prev(next)->second;
  if (is_known) entry = {std::prev(next)->first, std::prev(next)->second};
  const bool is_first = run_entries_++ == 0;
  if (is_first || entry.begin < run_.begin) run_.begin = std::move(entry.begin);
  if (is_first || entry.end > run_.end) run_.end = std::move(entry.end);
  return is_known ? &run_ : nullptr;
}

void DeadRunSkipper::end_run() {
  const std::uint64_t entries = std::exchange(run_entries_, 0);
  if (entries < kDeadRunEntriesMin + ranges_.ends.size() / kDeadRangesPerRunEntry) return;
  ranges_.add(run_);
  ranges_.entries += entries;
  is_changed_ = true;
}

}  // namespace braid::index
