// SPDX-License-Identifier: Apache-2.0
// A multiset of values, which are the same if DISTINCT treats them so.
// Layer: datum. Threads: one.
#pragma once

#include <span>
#include <unordered_map>

#include "query/datum/budget.h"
#include "query/datum/compare.h"

namespace braid::functions {

class ValueCounts {
 public:
  explicit ValueCounts(datum::Budget& budget) : budget_(budget), memory_(budget) {}

  Status add(std::span<const datum::Datum> values) {
    constexpr std::uint64_t kEntryBytes = 128;
    for (const datum::Datum& value : values) {
      BRAID_TRY(budget_.step(value.total_bytes() / sizeof(value)));
      if (++counts_[value] > 1) continue;
      distinct_.push_back(value);
      BRAID_TRY(memory_.grow(kEntryBytes));
    }
    return Unit{};
  }
  std::int64_t count(const datum::Datum& value) const {
    const auto found = counts_.find(value);
    return found == counts_.end() ? 0 : found->second;
  }
  /// In the order of their first occurrence.
  const datum::Datum::List& distinct() const { return distinct_; }

 private:
  struct Equivalence {
    std::size_t operator()(const datum::Datum& value) const { return hash_of(value); }
    bool operator()(const datum::Datum& a, const datum::Datum& b) const {
      return std::is_eq(order(a, b));
    }
  };

  datum::Budget& budget_;
  datum::Reservation memory_;
  std::unordered_map<datum::Datum, std::int64_t, Equivalence, Equivalence> counts_;
  datum::Datum::List distinct_;
};

}  // namespace braid::functions
