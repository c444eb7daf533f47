// SPDX-License-Identifier: Apache-2.0
// A stable sort by 64-bit keys.
//
// Each pass finds the bits in which the keys differ, and distributes the items by the highest of
// those bits. Keys that share most of their bits, as decimal digits and small numbers do, therefore
// need as few passes as random keys. Small groups are sorted by insertion.
// Layer: util. Threads: a pure function.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace braid::base {

/// Extracts the highest bits of a mask from a key.
class RadixDigit {
 public:
  static constexpr unsigned kBitsMax = 11;

  /// Takes at most `bits_max` bits. Requires: `mask` is not zero.
  RadixDigit(std::uint64_t mask, unsigned bits_max) {
    for (Field& field : fields_) {
      if (mask == 0 || bits_ == bits_max) break;
      const auto end = static_cast<unsigned>(std::bit_width(mask));
      field.bits =
          std::min(static_cast<unsigned>(std::countl_one(mask << (64 - end))), bits_max - bits_);
      field.shift = end - field.bits;
      field.mask = (std::uint64_t{1} << field.bits) - 1;
      mask &= ~(field.mask << field.shift);
      bits_ += field.bits;
    }
  }

  std::size_t count() const { return std::size_t{1} << bits_; }
  std::size_t of(std::uint64_t key) const {
    std::uint64_t digit = 0;
    for (const Field& field : fields_)
      digit = (digit << field.bits) | ((key >> field.shift) & field.mask);
    return digit;
  }

 private:
  /// Adjacent bits of the mask.
  struct Field {
    unsigned shift = 0;
    unsigned bits = 0;
    std::uint64_t mask = 0;
  };

  std::array<Field, 4> fields_ = {};
  unsigned bits_ = 0;
};

/// Sorts `items` by `key_of(item)`. `spare` is working memory for at least as many items.
template <class T, class KeyOf>
void radix_sort(std::span<T> items, std::span<T> spare, const KeyOf& key_of) {
  constexpr std::size_t kInsertedMax = 24;
  if (items.size() <= kInsertedMax) {
    for (std::size_t i = 1; i < items.size(); ++i) {
      const T item = items[i];
      std::size_t at = i;
      for (; at > 0 && key_of(item) < key_of(items[at - 1]); --at) items[at] = items[at - 1];
      items[at] = item;
    }
    return;
  }
  const std::uint64_t first = key_of(items.front());
  std::uint64_t differing = 0;
  for (const T& item : items) differing |= key_of(item) ^ first;
  if (differing == 0) return;
  const RadixDigit digit(differing, std::min(static_cast<unsigned>(std::bit_width(items.size())),
                                             RadixDigit::kBitsMax));
  std::vector<std::size_t> next(digit.count());
  for (const T& item : items) ++next[digit.of(key_of(item))];
  std::size_t begin = 0;
  for (std::size_t& each : next) {
    const std::size_t count = each;
    each = begin;
    begin += count;
  }
  for (const T& item : items) spare[next[digit.of(key_of(item))]++] = item;
  std::copy_n(spare.begin(), items.size(), items.begin());
  begin = 0;
  for (const std::size_t end : next) {
    if (end - begin > 1) radix_sort(items.subspan(begin, end - begin), spare, key_of);
    begin = end;
  }
}

template <class T, class KeyOf>
void radix_sort(std::span<T> items, const KeyOf& key_of) {
  std::vector<T> spare(items.size());
  radix_sort(items, std::span(spare), key_of);
}

}  // namespace braid::base
