// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/group_table.h"

#include <algorithm>
#include <array>

#include "query/datum/compare.h"
#include "query/runtime/batch.h"

namespace braid::runtime {
namespace {

/// The entries of a large table are fetched into the cache so many rows early.
constexpr std::size_t kRowsAhead = 16;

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
  if (left.is(Type::string) && right.is(Type::string)) return left.text() == right.text();
  return datum::order(left, right) == 0;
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
  Selection groups = hashes_of(keys, rows);  // each hash is replaced by its group
  for (std::uint32_t row = 0; row < rows; ++row) {
    if (2 * size_ >= entries_.size()) grow();
    if (row + kRowsAhead < rows)
      __builtin_prefetch(&entries_[groups[row + kRowsAhead] & (entries_.size() - 1)]);
    Entry& entry = entries_[probe(keys, row, groups[row])];
    if (entry.group == kAbsent) {
      entry = {groups[row], static_cast<std::uint32_t>(size_++)};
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
  Selection groups = hashes_of(keys, rows);
  for (std::size_t row = 0; row < rows; ++row) {
    groups[row] = size_ == 0 ? kAbsent : entries_[probe(keys, row, groups[row])].group;
  }
  return groups;
}

void GroupTable::clear() {
  entries_.clear();
  keys_.clear();
  size_ = 0;
  memory_.clear();
}

}  // namespace braid::runtime
