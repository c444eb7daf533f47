// SPDX-License-Identifier: Apache-2.0
// A hash table that numbers distinct keys in order of first appearance. Keys are equal if they are
// equivalent in datum::order().
// Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <vector>

#include "query/runtime/graph/element.h"

namespace braid::runtime {

class GroupTable {
 public:
  static constexpr std::uint32_t kAbsent = UINT32_MAX;
  explicit GroupTable(datum::Budget& budget) : budget_(budget), memory_(budget) {}

  std::size_t size() const { return size_; }
  /// One column for each member of the key, with a row for each group. Empty before insert().
  const std::vector<Column>& keys() const { return keys_; }
  /// The group of each row. Appends the rows that start a group to `firsts`, if given.
  Result<Selection> insert(std::span<const ColumnPointer> keys, std::size_t rows,
                           Selection* firsts = nullptr);
  /// The group of each row, or kAbsent.
  Selection find(std::span<const ColumnPointer> keys, std::size_t rows) const;
  void clear();
  /// clear(), without keeping capacity for later keys.
  void release() {
    clear();
    entries_.shrink_to_fit();
  }

 private:
  struct Entry {
    std::uint32_t hash = 0;
    std::uint32_t group = kAbsent;
  };
  /// The position of the row's entry, or of the free one where it belongs.
  std::size_t probe(std::span<const ColumnPointer> keys, std::size_t row, std::uint32_t hash) const;
  /// Compares column by column. It misses a key whose hash an earlier entry has too, and sets
  /// `has_collision` if that may have happened.
  Selection find_most(std::span<const ColumnPointer> keys, const Selection& hashes,
                      bool& has_collision) const;
  void grow();

  datum::Budget& budget_;
  std::vector<Entry> entries_;
  std::vector<Column> keys_;
  std::size_t size_ = 0;
  std::size_t searches_ = 0;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
