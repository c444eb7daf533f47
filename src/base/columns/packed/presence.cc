// SPDX-License-Identifier: Apache-2.0
#include "base/columns/packed/presence.h"

namespace braid::columnar::packed {

void Presence::write(std::span<const std::uint16_t> rows, base::ByteWriter& out) {
  const std::size_t first = rows.front();
  const std::size_t span = rows.back() - first + 1;
  for (const std::size_t number : {first, span, rows.size()}) out.varint(number);
  if (span == rows.size()) return;
  std::vector<std::uint64_t> words((span + 63) / 64);
  for (const std::size_t row : rows)
    words[(row - first) / 64] |= std::uint64_t{1} << ((row - first) % 64);
  for (const std::uint64_t word : words) out.u64(word);
}

Presence::Presence(base::ByteReader& in, std::size_t rows)
    : first_(in.varint()), span_(in.varint()), count_(in.varint()) {
  if (first_ >= rows || span_ > rows - first_ || count_ == 0) in.fail();
  if (in.failed()) span_ = count_ = 0;
  if (count_ == span_) return;
  words_.resize((span_ + 63) / 64);
  std::size_t rank = 0;
  for (Word& word : words_) {
    word = {in.u64(), rank};
    rank += count_ones(word.bits);
  }
  if (rank != count_ || words_.back().bits >> ((span_ - 1) % 64) != 1) in.fail();
}

}  // namespace braid::columnar::packed
