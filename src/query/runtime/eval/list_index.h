// SPDX-License-Identifier: Apache-2.0
// The IN operator. A long list that many rows search is indexed by the hashes of its elements.
// Layer: runtime. Threads: one.
#pragma once

#include <utility>
#include <vector>

#include "query/runtime/graph/element.h"

namespace braid::runtime {

class ListIndex {
 public:
  explicit ListIndex(datum::Budget& budget) : budget_(budget), memory_(budget) {}

  Result<Column> contains(const Column& elements, const Column& lists, std::size_t rows);

 private:
  Result<Datum> contains(const Datum& element, const Datum& list);
  /// Whether the list is indexed; it is after a few searches in a row.
  Result<bool> prepare(const Datum& list);

  datum::Budget& budget_;
  Datum list_;
  std::size_t searches_ = 0;
  bool has_null_ = false;
  /// Sorted: a hash, and the position of an element that has it.
  std::vector<std::pair<std::uint64_t, std::size_t>> entries_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
