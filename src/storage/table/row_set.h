// SPDX-License-Identifier: Apache-2.0
// Which rows a change writes, by 128-bit hashes of their tables and ids: for changes that are built
// piece by piece, whose rows do not stand in memory together.
//
// Two different ids count as one with a chance of about n^2 / 2^129, under a seed that nobody else
// knows.
// Threads: contains() from any, while nobody adds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/util/hash.h"
#include "braid/ids.h"

namespace braid::table {

class RowSet {
 public:
  /// Bytes for each row that it is reserved for.
  static constexpr std::size_t kBytesPerRow = sizeof(base::Hash128) * 3 / 2;

  explicit RowSet(std::uint64_t seed) : seed_(seed) {}

  base::Hash128 hash_of(TableId table, std::string_view id) const;
  /// Makes room for so many rows in all.
  void reserve(std::size_t rows);
  /// False if it is there already. Requires: room.
  bool add(const base::Hash128& hash);
  bool contains(TableId table, std::string_view id) const;
  /// Says that contains() will be asked soon: what waits for memory then waits together.
  void expect(TableId table, std::string_view id) const;
  // The same for a result of hash_of().
  bool contains(const base::Hash128& hash) const {
    return !slots_.empty() && !slots_[slot_of(hash)].is_zero();
  }
  void expect(const base::Hash128& hash) const {
    __builtin_prefetch(slots_.data() + first_slot(hash));
  }
  std::size_t size() const { return size_; }

 private:
  std::size_t first_slot(const base::Hash128& hash) const {
    return ((hash.low >> 32U) * slots_.size()) >> 32U;
  }
  /// The hash's slot, or the free one where it would be.
  std::size_t slot_of(const base::Hash128& hash) const;

  std::uint64_t seed_;
  std::size_t size_ = 0;
  std::vector<base::Hash128> slots_;  // a zero is free
};

}  // namespace braid::table
