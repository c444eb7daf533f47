// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/view_cache.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <set>

namespace braid::exec {
namespace {

// For one view on one branch. The older versions serve readers whose snapshots are a little behind.
constexpr std::size_t kViewVersionsMax = 10;
constexpr std::size_t kViewBasesMax = 3;
// What a version takes beyond its rows: the tree nodes that it does not share.
constexpr std::size_t kViewVersionBytes = 8192;
// The objects of a version that have no charge, and its place in the cache.
constexpr std::size_t kViewObjectBytes = 2048;
// The cache, the images and the view itself keep a name, the last of them as a list of strings.
constexpr std::size_t kViewNameCopies = 8;
// The arrays of a smaller base are too short for env::CacheMemory, so the pool counts them.
constexpr std::size_t kSmallViewBaseBytes = std::size_t{256} << 10U;

// A statement that has been overtaken by more commits than there are versions derives its views
// from an *anchor*, and not from all unflushed rows. The log is divided into spans of equal length.
// The anchors are the first version in the span of the latest one, and in the last span before it.
template <class Entry>
std::array<const Entry*, 2> anchors_of(const std::vector<Entry>& entries, const Entry& latest) {
  constexpr std::uint64_t kSpanRecords = 256;
  const auto position = [](const Entry& entry) { return entry.lineage.front().up_to.value; };
  const auto span = [&](const Entry& entry) { return position(entry) / kSpanRecords; };
  std::array<const Entry*, 2> anchors{};
  for (const Entry& entry : entries) {
    if (entry.version.origin != latest.version.origin) continue;
    const Entry*& anchor = anchors[span(entry) == span(latest) ? 0 : 1];
    if (anchor == nullptr || span(entry) > span(*anchor) ||
        (span(entry) == span(*anchor) && position(entry) < position(*anchor)))
      anchor = &entry;
  }
  return anchors;
}

}  // namespace

std::size_t ViewCache::own_step(Lineage lineage) {
  std::size_t step = 0;
  while (step + 1 < lineage.size() && lineage[step].up_to <= lineage[step + 1].up_to) ++step;
  return step;
}

ViewCache::Ancestor ViewCache::find(const Key& key, const base::Hash128& origin, Lineage lineage) {
  lineage = lineage.subspan(own_step(lineage));
  Ancestor found;
  auto branches = branches_.access();
  for (const table::LineageStep& step : lineage) {
    const auto branch = branches.find({step.branch, key});
    if (branch == branches.end()) continue;
    const bool is_own = &step == lineage.data();
    Entry* best = nullptr;
    for (Entry& entry : branch->value) {
      found.has_later = found.has_later || (is_own && entry.lineage.front().up_to > step.up_to);
      if (entry.version.origin != origin) continue;
      const Position shared = table::shared_up_to(entry.lineage, lineage);
      if (entry.version.written_at > shared || (best != nullptr && shared <= found.shared))
        continue;
      best = &entry;
      found.shared = shared;
    }
    if (best == nullptr) continue;
    branches.use(branch);
    best->last_use = ++uses_;
    found.view = best->version.view;
    found.is_own = is_own;
    found.inherited_bytes = is_own ? best->inherited_bytes : best->version.delta_bytes;
    break;
  }
  return found;
}

std::vector<ViewCache::Version> ViewCache::versions(const Key& key) {
  auto branches = branches_.access();
  std::vector<const Entry*> found;
  for (const auto& branch : branches) {
    if (branch.key().second != key) continue;
    for (const Entry& entry : branch.value) found.push_back(&entry);
  }
  std::ranges::sort(found, std::greater<>(), &Entry::last_use);
  std::vector<Version> out;
  for (const Entry* const entry : found) out.push_back(entry->version);
  return out;
}

env::CacheCost ViewCache::cost_of(const Key& key, const Entries& entries) {
  env::CacheCost cost{kViewNameCopies * key.name.size()};
  for (const Entry& entry : entries) {
    const Version& version = entry.version;
    cost.bytes += kViewObjectBytes + (sizeof(table::LineageStep) * entry.lineage.size());
    cost.charged_bytes = std::max<std::uint64_t>(cost.charged_bytes, version.delta_bytes);
    // The base of visible rows is that of the table's rows, which count it.
    if (version.base_bytes < kSmallViewBaseBytes && key.kind != Kind::kVisibleRows)
      cost.shared.emplace_back(version.base, version.base_bytes);
  }
  return cost;
}

void ViewCache::add(const Key& key, Lineage lineage, Version version, const Ancestor& ancestor) {
  lineage = lineage.subspan(own_step(lineage));
  Entries dropped;
  auto branches = branches_.access();
  auto place = branches.find({lineage.front().branch, key});
  if (place == branches.end()) place = branches.add({lineage.front().branch, key}, {});
  Entries& entries = branches.use(place);
  const std::size_t inherited = std::min(ancestor.inherited_bytes, version.delta_bytes);
  std::size_t counted = inherited;
  for (Entry& entry : entries) {
    if (entry.version.origin != version.origin) continue;
    counted = std::max(counted, std::min(entry.version.delta_bytes, version.delta_bytes));
    if (entry.version.view != version.view) continue;
    if (entry.lineage.front().up_to < lineage.front().up_to)
      entry.lineage.assign(lineage.begin(), lineage.end());
    entry.last_use = ++uses_;
    return;
  }
  added_bytes_ += kViewVersionBytes + key.name.size() + version.delta_bytes - counted +
                  (ancestor.view == nullptr ? version.base_bytes : 0);
  entries.push_back({std::move(version), {lineage.begin(), lineage.end()}, inherited, ++uses_});
  drop_old_versions(entries, dropped);
  const bool has_lost_origin =
      key.name.empty() && std::ranges::any_of(dropped, [&](const Entry& old) {
        return std::ranges::none_of(
            entries, [&](const Entry& kept) { return kept.version.origin == old.version.origin; });
      });
  branches.set_cost(place, cost_of(key, entries));
  const bool has_evicted = added_bytes_ > bytes_max_ / 16 && evict(branches, dropped);
  if (has_lost_origin || has_evicted) drop_orphans(branches, dropped);
}

// A named view keeps the rows alive that it was derived from, but does not count their memory.
void ViewCache::drop_orphans(Branches::Access& branches, Entries& dropped) {
  std::set<std::uint64_t> lost;
  for (const Entry& entry : dropped) lost.insert(entry.version.origin.low);
  for (const auto& branch : branches) {
    if (!branch.key().second.name.empty()) continue;
    for (const Entry& entry : branch.value) lost.erase(entry.version.origin.low);
  }
  if (lost.empty()) return;
  for (auto next = branches.begin(); next != branches.end();) {
    const auto at = next++;
    Entries& entries = at->value;
    const auto orphans = std::ranges::partition(
        entries, [&](const Entry& entry) { return !lost.contains(entry.version.origin.low); });
    if (orphans.empty()) continue;
    std::ranges::move(orphans, std::back_inserter(dropped));
    entries.erase(orphans.begin(), orphans.end());
    branches.set_cost(at, cost_of(at->key().second, entries));
  }
  branches.erase_if([](const auto& branch) { return branch.value.empty(); });
}

// The version of the latest image stays, however many past commits are read, and so do its anchors.
void ViewCache::drop_old_versions(Entries& entries, Entries& dropped) {
  const auto bases = [&entries] {
    std::size_t count = 0;
    for (auto at = entries.begin(); at != entries.end(); ++at) {
      const auto is_same = [&](const Entry& other) {
        return other.version.base == at->version.base;
      };
      count += std::none_of(entries.begin(), at, is_same) ? 1 : 0;
    }
    return count;
  };
  while (entries.size() > kViewVersionsMax || bases() > kViewBasesMax) {
    const auto latest = std::ranges::max_element(
        entries, {}, [](const Entry& entry) { return entry.lineage.front().up_to; });
    const auto anchors = anchors_of(entries, *latest);
    const auto unused = std::ranges::min_element(entries, {}, [&](const Entry& entry) {
      if (&entry == &*latest) return UINT64_MAX;
      return std::ranges::count(anchors, &entry) > 0 ? UINT64_MAX - 1 : entry.last_use;
    });
    dropped.push_back(std::move(*unused));
    entries.erase(unused);
  }
}

bool ViewCache::evict(Branches::Access& branches, Entries& dropped) {
  added_bytes_ = 0;
  std::map<const void*, std::size_t> shared_bytes;
  const auto count_bytes = [&shared_bytes](const Entries& entries) {
    std::size_t own = 0;
    std::size_t more = 0;
    for (const Entry& entry : entries) {
      own = std::max(own, entry.version.delta_bytes - entry.inherited_bytes);
      std::size_t& counted = shared_bytes[entry.version.base];
      const std::size_t shared =
          std::max(counted, entry.version.base_bytes + entry.inherited_bytes);
      more += kViewVersionBytes + shared - std::exchange(counted, shared);
    }
    return own + more;
  };
  std::set<std::pair<Kind, TableId>> views;
  std::vector<Branches::Place> others;
  std::size_t staying_bytes = 0;
  for (auto at = branches.begin(); at != branches.end(); ++at) {
    if (views.emplace(at->key().second.kind, at->key().second.table).second) {
      staying_bytes += count_bytes(at->value);
    } else {
      others.push_back(at);
    }
  }
  const std::size_t budget = std::max(bytes_max_, 2 * staying_bytes);
  std::size_t bytes = 0;
  for (const auto at : others) {
    bytes += count_bytes(at->value);
    if (bytes <= budget) continue;
    std::ranges::move(at->value, std::back_inserter(dropped));
    branches.evict(at);
  }
  return bytes > budget;
}

void ViewCache::erase(BranchIncarnation branch) {
  auto branches = branches_.access();
  auto at = branches.by_key().lower_bound(std::pair(branch, Key{Kind::kFragmentRows, {}}));
  while (at != branches.by_key().end() && at->first.first == branch) branches.erase(at++->second);
}

void ViewCache::clear() { branches_.clear(); }

}  // namespace braid::exec
