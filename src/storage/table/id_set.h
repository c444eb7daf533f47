// SPDX-License-Identifier: Apache-2.0
// A set of the ids of one table, which grows within a memory limit.
//
// Decimal ids are exact, and 64 consecutive ones share a slot. Any other id takes a slot for its
// 127-bit hash under a secret seed, so n of them collide with a probability of about n^2 / 2^128.
// Layer: table. Threads: key_of() at any time; the other const methods while no thread adds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace braid::table {

class IdSet {
 public:
  /// A decimal id divided by 64 and the bit for its remainder, or the two halves of a hash.
  struct Key {
    std::uint64_t name = 0;
    /// Zero only in a free slot.
    std::uint64_t bits = 0;
  };

  IdSet() = default;
  /// `expected_ids` lets the set reach its final size in few steps.
  IdSet(std::uint64_t seed, std::uint64_t expected_ids) : seed_(seed), expected_(expected_ids) {}

  Key key_of(std::string_view id) const;
  /// Takes its memory from `bytes_left`. Returns false if that is too little to add the key.
  bool add(Key key, std::uint64_t& bytes_left);
  bool contains(Key key) const {
    return !slots_.empty() && (slots_[find(key)].bits & key.bits) != 0;
  }
  void prefetch(Key key) const { __builtin_prefetch(slots_.data() + first_slot(key)); }
  std::size_t size_bytes() const { return slots_.size() * sizeof(Key); }

 private:
  std::size_t first_slot(Key key) const;
  std::size_t find(Key key) const;
  bool grow(std::uint64_t& bytes_left);

  std::uint64_t seed_ = 0;
  std::uint64_t expected_ = 0;
  std::uint64_t added_ = 0;
  std::size_t used_ = 0;
  std::vector<Key> slots_;
};

}  // namespace braid::table
