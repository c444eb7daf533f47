// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/group_table.h"

#include <algorithm>
#include <array>

#include "query/datum/compare.h"
#include "query/datum/text.h"
#include "query/runtime/batch.h"

namespace braid::runtime {
namespace {

/// The entries of a large table are fetched into the cache so many rows early.
constexpr std::size_t kRowsAhead = 16;
constexpr std::size_t kSparseEntriesMax = 16'384;

std::vector<std::uint32_t> hashes_of(std::span<const ColumnPointer> keys, std::size_t rows) {
  std::vector<std::uint32_t> hashes(rows);
  for (const ColumnPointer& key : keys) datum::add_hashes(*key, hashes);
  return hashes;
}

/// The rows of a single key that share their text, as those read from a dictionary do.
struct SharedTexts {
  Selection firsts;
  /// For each row, its position in `firsts`.
  Selection places;

  /// Leaves `firsts` empty unless there are few texts.
  SharedTexts(std::span<const ColumnPointer> keys, std::size_t rows) {
    constexpr std::size_t kPlaces = 256;
    if (rows < kPlaces || keys.size() != 1 || keys[0]->is_packed() || keys[0]->is_constant())
      return;
    const std::span<const Datum> values = keys[0]->datums();
    std::array<std::pair<const Datum*, std::uint32_t>, kPlaces> seen{};
    places.resize(rows);
    for (std::uint32_t row = 0; row < rows; ++row) {
      const Datum& value = values[row];
      auto& [known, place] =
          seen[static_cast<std::uint64_t>(value.bits()) * 0x9E3779B97F4A7C15U >> 56U];
      if (known == nullptr || known->bits() != value.bits() || !known->is(value.type()) ||
          known->text().size() != value.text().size()) {
        if (firsts.size() > 64 + row / 4 || !(value.is(Type::string) || value.is_null())) {
          firsts.clear();
          return;
        }
        known = &value;
        place = static_cast<std::uint32_t>(firsts.size());
        firsts.push_back(row);
      }
      places[row] = place;
    }
  }

  Selection spread(const Selection& groups) && {
    for (std::uint32_t& place : places) place = groups[place];
    return std::move(places);
  }
};

bool is_same_key(const Column& stored, std::size_t group, const Column& given, std::size_t row) {
  const Type type = stored.packed_type();
  if (type == given.packed_type() && type != Type::null && type != Type::real) {
    return stored.bits()[group] == given.bits()[row * given.stride()] &&
           stored.is_null(group) == given.is_null(row);
  }
  if (stored.is_packed() || given.is_packed()) return datum::order(stored[group], given[row]) == 0;
  const Datum& left = stored.datums()[group];
  const Datum& right = given.datums()[row * given.stride()];
  if (left.is(Type::string) && right.is(Type::string))
    return datum::same_text(left.text(), right.text());
  return datum::order(left, right) == 0;
}

/// Sets the groups whose key differs from that of their row to kAbsent. Returns whether any did.
bool reject_other_keys(const Column& stored, const Column& given, std::span<std::uint32_t> groups) {
  const auto keep_if = [groups](const auto& is_same) {
    bool has_rejected = false;
    for (std::size_t row = 0; row < groups.size(); ++row) {
      if (groups[row] == GroupTable::kAbsent || is_same(groups[row], row)) [[likely]]
        continue;
      groups[row] = GroupTable::kAbsent;
      has_rejected = true;
    }
    return has_rejected;
  };
  const std::size_t stride = given.stride();
  const Type type = stored.packed_type();
  if (type == given.packed_type() && type != Type::null && type != Type::real &&
      stored.nulls().empty() && given.nulls().empty()) {
    return keep_if(
        [=, keys = stored.bits(), bits = given.bits()](std::size_t group, std::size_t row) {
          return keys[group] == bits[row * stride];
        });
  }
  if (stored.is_packed() || given.is_packed())
    return keep_if(
        [&](std::size_t group, std::size_t row) { return is_same_key(stored, group, given, row); });
  // The last pair that was equal. Many rows can share a long list that a group has a copy of.
  std::pair<const Datum*, const Datum*> last;
  return keep_if([&, keys = stored.datums(), values = given.datums()](std::size_t group,
                                                                      std::size_t row) {
    const Datum& key = keys[group];
    const Datum& value = values[row * stride];
    if (key.is(Type::string) && value.is(Type::string))
      return datum::same_text(key.text(), value.text());
    if (last.first != nullptr && last.first->is_identical(key) && last.second->is_identical(value))
      return true;
    if (datum::order(key, value) != 0) return false;
    last = {&key, &value};
    return true;
  });
}

}  // namespace

std::size_t GroupTable::probe(std::span<const ColumnPointer> keys, std::size_t row,
                              std::uint32_t hash) const {
  const std::size_t mask = entries_.size() - 1;
  for (std::size_t at = hash & mask;; at = (at + 1) & mask) {
    const Entry& entry = entries_[at];
    if (entry.group == kAbsent) return at;
    bool is_match = entry.hash == hash;
    for (std::size_t i = 0; is_match && i < keys.size(); ++i) {
      is_match = is_same_key(keys_[i], entry.group, *keys[i], row);
    }
    if (is_match) return at;
  }
}

Selection GroupTable::find_most(std::span<const ColumnPointer> keys, const Selection& hashes,
                                bool& has_collision) const {
  Selection groups(hashes.size(), kAbsent);
  if (size_ == 0) return groups;
  const std::span<const Entry> entries = entries_;
  const std::size_t mask = entries.size() - 1;
  for (std::size_t row = 0; row < hashes.size(); ++row) {
    if (row + kRowsAhead < hashes.size())
      __builtin_prefetch(&entries[hashes[row + kRowsAhead] & mask]);
    std::size_t at = hashes[row] & mask;
    while (entries[at].hash != hashes[row] && entries[at].group != kAbsent) at = (at + 1) & mask;
    groups[row] = entries[at].group;
  }
  for (std::size_t i = 0; i < keys.size(); ++i)
    has_collision |= reject_other_keys(keys_[i], *keys[i], groups);
  return groups;
}

void GroupTable::grow() {
  std::vector<Entry> larger(std::max<std::size_t>(16, 2 * entries_.size()));
  const std::size_t mask = larger.size() - 1;
  for (const Entry& entry : entries_) {
    if (entry.group == kAbsent) continue;
    std::size_t at = entry.hash & mask;
    while (larger[at].group != kAbsent) at = (at + 1) & mask;
    larger[at] = entry;
  }
  entries_ = std::move(larger);
}

Result<Selection> GroupTable::insert(std::span<const ColumnPointer> keys, std::size_t rows,
                                     Selection* firsts) {
  if (SharedTexts texts(keys, firsts == nullptr ? rows : 0); !texts.firsts.empty()) {
    const std::array few = {datum::share(keys[0]->gather(texts.firsts))};
    BRAID_ASSIGN(const Selection found, insert(few, texts.firsts.size()));
    return std::move(texts).spread(found);
  }
  BRAID_TRY(check_row_count(size_ + rows));
  keys_.resize(keys.size());
  // While the table is small and much in use, it is kept sparse: a collision costs a mispredicted
  // branch.
  searches_ += rows;
  while (entries_.size() <
         std::min({8 * size_, searches_ / 8, kSparseEntriesMax, budget_.bytes_max() / 4096}))
    grow();
  const Selection hashes = hashes_of(keys, rows);
  bool has_collision = false;
  Selection groups = find_most(keys, hashes, has_collision);
  for (std::uint32_t row = 0; row < rows; ++row) {
    if (groups[row] != kAbsent) continue;
    if (2 * size_ >= entries_.size()) grow();
    for (const ColumnPointer& key : keys) {
      if (!key->is_packed())
        BRAID_TRY(budget_.step(key->datums()[row * key->stride()].total_bytes() / 256));
    }
    Entry& entry = entries_[probe(keys, row, hashes[row])];
    if (entry.group == kAbsent) {
      entry = {hashes[row], static_cast<std::uint32_t>(size_++)};
      for (std::size_t i = 0; i < keys.size(); ++i) keys_[i].push_back((*keys[i])[row]);
      if (firsts != nullptr) firsts->push_back(row);
    }
    groups[row] = entry.group;
  }
  std::uint64_t bytes = entries_.size() * sizeof(Entry);
  for (const Column& key : keys_) bytes += key.bytes();
  BRAID_TRY(memory_.resize(bytes));
  return groups;
}

Selection GroupTable::find(std::span<const ColumnPointer> keys, std::size_t rows) const {
  if (SharedTexts texts(keys, rows); !texts.firsts.empty()) {
    const std::array few = {datum::share(keys[0]->gather(texts.firsts))};
    const Selection found = find(few, texts.firsts.size());
    return std::move(texts).spread(found);
  }
  const Selection hashes = hashes_of(keys, rows);
  bool has_collision = false;
  Selection groups = find_most(keys, hashes, has_collision);
  for (std::size_t row = 0; has_collision && row < rows; ++row) {
    if (groups[row] == kAbsent) groups[row] = entries_[probe(keys, row, hashes[row])].group;
  }
  return groups;
}

void GroupTable::clear() {
  entries_.clear();
  keys_.clear();
  size_ = searches_ = 0;
  memory_.clear();
}

}  // namespace braid::runtime
