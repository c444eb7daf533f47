// SPDX-License-Identifier: Apache-2.0
// Finds texts by their hashes among numbered ones that somebody else holds.
//
// Threads: find() and expect() from any, while nobody adds.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/util/hash.h"

namespace braid::table {

class TextIndex {
 public:
  /// With room for so many texts.
  explicit TextIndex(std::size_t texts_max) : slots_(std::bit_ceil(texts_max * 2 + 1)) {}

  static std::uint32_t hash_of(std::string_view text) {
    return static_cast<std::uint32_t>(base::xxh3_128(text).low);
  }
  /// Says that a text of this hash will be asked for soon.
  void expect(std::uint32_t hash) const { __builtin_prefetch(&slots_[place_of(hash)]); }
  /// Numbers of the same hash, until `is_it(number)`.
  template <class IsIt>
  std::optional<std::uint32_t> find(std::uint32_t hash, const IsIt& is_it) const {
    const Slot& slot = slots_[slot_of(hash, is_it)];
    return slot.number_plus_1 == 0 ? std::nullopt : std::optional(slot.number_plus_1 - 1);
  }
  /// The first number of this hash, if any: most often the one that find() will give.
  std::optional<std::uint32_t> guess(std::uint32_t hash) const {
    return find(hash, [](std::uint32_t) { return true; });
  }
  /// As find(); where there is none, `number` is added and given. Requires: room.
  template <class IsIt>
  std::uint32_t find_or_add(std::uint32_t hash, std::uint32_t number, const IsIt& is_it) {
    Slot& slot = slots_[slot_of(hash, is_it)];
    if (slot.number_plus_1 == 0) slot = {hash, number + 1};
    return slot.number_plus_1 - 1;
  }

 private:
  struct Slot {
    std::uint32_t hash = 0;
    std::uint32_t number_plus_1 = 0;  // 0: free
  };

  std::size_t place_of(std::uint32_t hash) const { return hash & (slots_.size() - 1); }
  template <class IsIt>
  std::size_t slot_of(std::uint32_t hash, const IsIt& is_it) const {
    std::size_t at = place_of(hash);
    while (slots_[at].number_plus_1 != 0 &&
           (slots_[at].hash != hash || !is_it(slots_[at].number_plus_1 - 1))) {
      at = (at + 1) & (slots_.size() - 1);
    }
    return at;
  }

  std::vector<Slot> slots_;  // a power of two, never full
};

}  // namespace braid::table
