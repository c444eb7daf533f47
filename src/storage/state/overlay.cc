// SPDX-License-Identifier: Apache-2.0
#include "storage/state/overlay.h"

#include <algorithm>
#include <bit>

#include "base/util/assert.h"
#include "base/util/hash.h"
#include "storage/state/keys.h"
#include "storage/state/range.h"

namespace braid::state {
namespace {

// With two bits an entry, about one search in fifty is in vain.
constexpr std::size_t kEntriesPerFilterWord = 4;
// Of a malformed key, which any version prefix may lead to: its run is always searched.
constexpr std::uint32_t kAnyHash = 0;

std::uint32_t short_hash(std::string_view bytes) {
  return static_cast<std::uint32_t>(base::xxh3_128(bytes).low);
}

/// The same for all versions of one thing: that of their version prefix.
std::uint32_t hash_of_key(std::string_view key) {
  if (const auto prefix = version_prefix_of(key)) return short_hash(*prefix);
  return table_of_versioned_key(key) ? kAnyHash : short_hash(key);
}

}  // namespace

// An entry on its way into a new run. Its bytes stand elsewhere until then.
struct Overlay::Passing {
  std::string_view key;
  std::string_view value;
  std::uint32_t hash = 0;
  bool removed = false;
};

// Keys and values one after another in one string: merging copies bytes, not objects.
struct Overlay::Run {
  struct Slot {
    std::size_t key_offset = 0;
    std::uint32_t key_size = 0;
    std::uint32_t value_size = 0;
    std::uint32_t hash = 0;
    bool removed = false;
  };

  std::string bytes;
  std::vector<Slot> slots;  // ascending by key, each key once
  /// A Bloom filter of the slots' hashes, blocked by word; a power of two of words. What a change
  /// asks for is mostly new, and a search would wait for memory that another core has written.
  std::vector<std::uint64_t> filter;
  bool has_any_hash = false;

  std::size_t word_of(std::uint32_t hash) const { return (hash >> 12) & (filter.size() - 1); }
  static std::uint64_t bits_of(std::uint32_t hash) {
    return std::uint64_t{1} << (hash & 63) | std::uint64_t{1} << (hash >> 6 & 63);
  }
  bool may_have(std::uint32_t hash) const {
    return has_any_hash || (filter[word_of(hash)] & bits_of(hash)) == bits_of(hash);
  }

  std::string_view key(std::size_t index) const {
    const Slot& slot = slots[index];
    return std::string_view(bytes).substr(slot.key_offset, slot.key_size);
  }
  OverlayEntryView entry(std::size_t index) const {
    const Slot& slot = slots[index];
    if (slot.removed) return {key(index), std::nullopt};
    return {key(index),
            std::string_view(bytes).substr(slot.key_offset + slot.key_size, slot.value_size)};
  }
  Passing passing(std::size_t index) const {
    const Slot& slot = slots[index];
    const char* const at = bytes.data() + slot.key_offset;
    return {{at, slot.key_size}, {at + slot.key_size, slot.value_size}, slot.hash, slot.removed};
  }
  /// The first entry whose key is not below `from`.
  std::size_t lower_bound(std::string_view from) const {
    std::size_t low = 0;
    std::size_t high = slots.size();
    while (low < high) {
      const std::size_t middle = low + (high - low) / 2;
      if (key(middle) < from) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
  std::size_t bytes_held() const {
    return bytes.size() + slots.size() * sizeof(Slot) + filter.size() * sizeof(std::uint64_t);
  }
};

std::shared_ptr<const Overlay> Overlay::empty() {
  static const auto kEmpty = std::make_shared<const Overlay>(Token{});
  return kEmpty;
}

void Overlay::append_sorted(const std::vector<StateWrite>& writes, std::vector<Passing>& out) {
  std::vector<const StateWrite*> order;
  order.reserve(writes.size());
  for (const StateWrite& write : writes) order.push_back(&write);
  std::sort(order.begin(), order.end(), [](const StateWrite* a, const StateWrite* b) {
    const int keys = a->key.compare(b->key);
    return keys != 0 ? keys < 0 : a < b;
  });
  for (const StateWrite* write : order) {
    const std::string_view value = write->value ? std::string_view(*write->value) : "";
    if (!out.empty() && out.back().key == write->key) out.pop_back();  // S7
    out.push_back({write->key, value, hash_of_key(write->key), !write->value});
  }
}

void Overlay::merge(const std::vector<Passing>& newer, const Run& older,
                    std::vector<Passing>& out) {
  out.clear();
  std::size_t next = 0;
  for (const Passing& entry : newer) {
    for (; next < older.slots.size(); ++next) {
      const int order = older.key(next).compare(entry.key);
      if (order > 0) break;
      if (order < 0) out.push_back(older.passing(next));  // S7: of equal keys the newer one stays
    }
    out.push_back(entry);
  }
  for (; next < older.slots.size(); ++next) out.push_back(older.passing(next));
}

std::shared_ptr<const Overlay::Run> Overlay::make_run(const std::vector<Passing>& entries) {
  auto run = std::make_shared<Run>();
  std::size_t size = 0;
  for (const Passing& entry : entries) size += entry.key.size() + entry.value.size();
  run->bytes.reserve(size);
  run->slots.reserve(entries.size());
  run->filter.resize(std::bit_ceil(entries.size() / kEntriesPerFilterWord));
  for (const Passing& entry : entries) {
    BRAID_ASSERT(entry.key.size() <= UINT32_MAX);
    BRAID_ASSERT(entry.value.size() <= UINT32_MAX);
    run->slots.push_back({.key_offset = run->bytes.size(),
                          .key_size = static_cast<std::uint32_t>(entry.key.size()),
                          .value_size = static_cast<std::uint32_t>(entry.value.size()),
                          .hash = entry.hash,
                          .removed = entry.removed});
    run->bytes.append(entry.key).append(entry.value);
    run->filter[run->word_of(entry.hash)] |= Run::bits_of(entry.hash);
    if (entry.hash == kAnyHash) run->has_any_hash = true;
  }
  return run;
}

void Overlay::push(const Bulk& held) {
  bytes_ += held.write.entries->memory_bytes();
  bulk_.push_back(held);
}

void Overlay::push(Level level) {
  entries_ += level.run->slots.size();
  bytes_ += level.run->bytes_held();
  levels_.push_back(std::move(level));
}

std::shared_ptr<const Overlay> Overlay::with(PositionRange positions,
                                             const std::vector<StateWrite>& writes,
                                             const std::vector<BulkWrite>& bulk) const {
  BRAID_ASSERT(positions.first <= positions.last);
  BRAID_ASSERT(positions.first > last());  // S2
  if (writes.empty() && bulk.empty() && !levels_.empty()) {
    auto out = std::make_shared<Overlay>(*this);
    out->levels_.back().last = positions.last;
    return out;
  }

  // Newer runs that are too small to stand beside the new one are merged into it (S8).
  std::size_t kept = levels_.size();
  std::size_t merged_entries = writes.size();
  while (kept > 0 && levels_[kept - 1].run->slots.size() < 2 * merged_entries) {
    --kept;
    merged_entries += levels_[kept].run->slots.size();
  }

  std::vector<Passing> entries;
  entries.reserve(merged_entries);
  append_sorted(writes, entries);
  std::vector<Passing> merged;
  if (kept < levels_.size()) merged.reserve(merged_entries);
  for (std::size_t i = levels_.size(); i > kept; --i) {
    merge(entries, *levels_[i - 1].run, merged);
    entries.swap(merged);
  }

  auto out = std::make_shared<Overlay>(Token{});
  out->levels_.reserve(kept + 1);
  for (std::size_t i = 0; i < kept; ++i) out->push(levels_[i]);
  out->push(Level{.last = positions.last, .run = make_run(entries)});
  for (const Bulk& held : bulk_) out->push(held);
  for (const BulkWrite& write : bulk) out->push(Bulk{positions.last, write});
  return out;
}

std::shared_ptr<const Overlay> Overlay::without(Position applied) const {
  if (levels_.empty() || levels_.front().last > applied) return shared_from_this();
  if (last() <= applied) return empty();
  auto out = std::make_shared<Overlay>(Token{});
  out->levels_.reserve(levels_.size());
  for (const Level& level : levels_) {
    if (level.last > applied) out->push(level);
  }
  for (const Bulk& held : bulk_) {
    if (held.last > applied) out->push(held);
  }
  return out;
}

std::optional<OverlayEntryView> Overlay::get(std::string_view key) const {
  if (levels_.empty()) return std::nullopt;
  const std::uint32_t hash = hash_of_key(key);
  for (auto level = levels_.rbegin(); level != levels_.rend(); ++level) {  // newest first: S7
    const Run& run = *level->run;
    if (!run.may_have(hash)) continue;
    const std::size_t index = run.lower_bound(key);
    if (index < run.slots.size() && run.key(index) == key) return run.entry(index);
  }
  return std::nullopt;
}

std::optional<OverlayEntryView> Overlay::seek(std::string_view from,
                                              std::string_view prefix) const {
  if (levels_.empty()) return std::nullopt;
  const bool is_filtered = is_version_prefix(prefix);  // all its keys have one hash (S6)
  const std::uint32_t hash = short_hash(prefix);
  const std::string_view begin = range_begin(from, prefix);
  const Run* least = nullptr;
  std::size_t index = 0;
  for (auto level = levels_.rbegin(); level != levels_.rend(); ++level) {
    const Run& run = *level->run;
    if (is_filtered && !run.may_have(hash)) continue;
    const std::size_t at = run.lower_bound(begin);
    if (at == run.slots.size()) continue;
    // Newest first, so of equal keys the newest stays: S7.
    if (least != nullptr && run.key(at) >= least->key(index)) continue;
    least = &run;
    index = at;
  }
  if (least == nullptr || !least->key(index).starts_with(prefix)) return std::nullopt;
  return least->entry(index);
}

std::optional<OverlayEntryView> Overlay::seek_before(std::string_view end,
                                                     std::string_view prefix) const {
  const std::string limit = range_limit(end, prefix);
  std::optional<OverlayEntryView> greatest;
  for (const Level& level : levels_) {  // oldest first, so of equal keys the newest stays: S7
    const std::size_t at = level.run->lower_bound(limit);
    if (at == 0 || !level.run->key(at - 1).starts_with(prefix)) continue;
    if (!greatest || level.run->key(at - 1) >= greatest->key) greatest = level.run->entry(at - 1);
  }
  return greatest;
}

Position Overlay::last() const { return levels_.empty() ? Position{} : levels_.back().last; }

Overlay::Cursor::Cursor(const Overlay& overlay, std::string_view from, std::string_view prefix)
    : prefix_(prefix) {
  const std::string_view begin = range_begin(from, prefix);
  heads_.reserve(overlay.levels_.size());
  for (auto level = overlay.levels_.rbegin(); level != overlay.levels_.rend(); ++level) {
    const std::size_t index = level->run->lower_bound(begin);
    if (index < level->run->slots.size()) heads_.push_back({level->run.get(), index});
  }
  find_least();
}

void Overlay::Cursor::find_least() {
  const Head* least = nullptr;
  for (const Head& head : heads_) {  // newest first, so of equal keys the newest stays: S7
    if (head.index == head.run->slots.size()) continue;
    if (least == nullptr || head.run->key(head.index) < least->run->key(least->index)) {
      least = &head;
    }
  }
  valid_ = least != nullptr && least->run->key(least->index).starts_with(prefix_);
  if (valid_) entry_ = least->run->entry(least->index);
}

void Overlay::Cursor::next() {
  BRAID_ASSERT(valid_);
  for (Head& head : heads_) {
    if (head.index < head.run->slots.size() && head.run->key(head.index) == entry_.key) {
      ++head.index;
    }
  }
  find_least();
}

}  // namespace braid::state
