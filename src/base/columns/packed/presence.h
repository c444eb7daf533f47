// SPDX-License-Identifier: Apache-2.0
// The rows of a batch that have a value in a column which stores nothing for the others
// (docs/formats/packed.md). The position of a row's value is the number of such rows before it.
// Layer: columns. Threads: values.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/util/coding.h"

namespace braid::columnar::packed {

class Presence {
 public:
  static constexpr std::size_t kAbsent = SIZE_MAX;

  /// Requires: at least one row; they ascend.
  static void write(std::span<const std::uint16_t> rows, base::ByteWriter& out);
  /// If the input is malformed or has a row from `rows` on, `in` fails.
  Presence(base::ByteReader& in, std::size_t rows);

  std::size_t count() const { return count_; }
  /// All rows lie in [first(), end()). If the set is_range(), it has each of them.
  std::size_t first() const { return first_; }
  std::size_t end() const { return first_ + span_; }
  bool is_range() const { return words_.empty(); }

  /// kAbsent if the row has no value.
  std::size_t position_of(std::size_t row) const {
    const std::size_t offset = row - first_;
    if (offset >= span_) return kAbsent;
    if (words_.empty()) return offset;
    const Word& word = words_[offset / 64];
    const std::uint64_t up_to_row = word.bits << (63 - (offset % 64));
    if ((up_to_row >> 63U) == 0) return kAbsent;
    return word.rank + count_ones(up_to_row) - 1;
  }
  bool contains(std::size_t row) const { return position_of(row) != kAbsent; }

  /// Calls `visit(row, position)` in ascending order.
  template <class Visit>
  void for_each(const Visit& visit) const {
    std::size_t position = 0;
    for (; words_.empty() && position < span_; ++position) visit(first_ + position, position);
    for (std::size_t i = 0; i < words_.size(); ++i) {
      for (std::uint64_t bits = words_[i].bits; bits != 0; bits &= bits - 1)
        visit(first_ + (64 * i) + static_cast<std::size_t>(std::countr_zero(bits)), position++);
    }
  }

 private:
  // For the baseline x86-64, std::popcount() is a call.
  static std::size_t count_ones(std::uint64_t bits) {
    bits -= (bits >> 1U) & 0x5555'5555'5555'5555U;
    bits = (bits & 0x3333'3333'3333'3333U) + ((bits >> 2U) & 0x3333'3333'3333'3333U);
    return (((bits + (bits >> 4U)) & 0x0F0F'0F0F'0F0F'0F0FU) * 0x0101'0101'0101'0101U) >> 56U;
  }

  struct Word {
    std::uint64_t bits = 0;
    /// The number of rows in the earlier words.
    std::size_t rank = 0;
  };

  std::size_t first_ = 0;
  std::size_t span_ = 0;
  std::size_t count_ = 0;
  std::vector<Word> words_;
};

}  // namespace braid::columnar::packed
