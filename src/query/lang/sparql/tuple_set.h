// SPDX-License-Identifier: Apache-2.0
// A hash set that numbers tuples of term ids in the order of insertion.
// Layer: sparql. Threads: one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "query/lang/sparql/runtime.h"

namespace braid::sparql {

class TupleSet {
 public:
  static constexpr std::size_t kAbsent = SIZE_MAX;

  TupleSet(Runtime& runtime, std::size_t width)
      : runtime_(runtime), memory_(runtime.budget()), width_(width) {}

  std::size_t size() const { return size_; }
  /// Valid until the next insertion.
  std::span<const Id> operator[](std::size_t number) const {
    return std::span(cells_).subspan(number * width_, width_);
  }
  std::size_t find(std::span<const Id> tuple) const { return slots_[slot_of(tuple)]; }
  /// The tuple's number, and whether it is new. Exceeding the memory limit fails the runtime.
  std::pair<std::size_t, bool> insert(std::span<const Id> tuple) {
    std::size_t& slot = slots_[slot_of(tuple)];
    if (slot != kAbsent) return {slot, false};
    if (!runtime_.ok() && size_ != 0) return {0, false};
    slot = size_++;
    cells_.insert(cells_.end(), tuple.begin(), tuple.end());
    if (2 * size_ > slots_.size()) grow();
    return {size_ - 1, true};
  }
  bool add(Id id) { return insert({&id, 1}).second; }

 private:
  std::size_t slot_of(std::span<const Id> tuple) const {
    std::uint64_t hash = 0;
    for (const Id id : tuple) {
      hash = (hash + id) * 0x9E3779B97F4A7C15U;
      hash ^= hash >> 32U;
    }
    for (;; ++hash) {
      const std::size_t slot = hash & (slots_.size() - 1);
      if (slots_[slot] == kAbsent || std::ranges::equal(tuple, (*this)[slots_[slot]])) return slot;
    }
  }
  void grow() {
    const std::size_t count = 2 * slots_.size();
    if (!runtime_.check(memory_.resize(count * (sizeof(std::size_t) + (width_ * sizeof(Id))))))
      return;
    slots_.assign(count, kAbsent);
    for (std::size_t i = 0; i < size_; ++i) slots_[slot_of((*this)[i])] = i;
  }

  Runtime& runtime_;
  datum::Reservation memory_;
  std::size_t width_;
  std::size_t size_ = 0;
  std::vector<Id> cells_;
  std::vector<std::size_t> slots_ = std::vector<std::size_t>(16, kAbsent);
};

}  // namespace braid::sparql
