// SPDX-License-Identifier: Apache-2.0
// The IN operator. A long list that many rows search is indexed by the hashes of its elements.
// Layer: runtime. Threads: one.
#pragma once

#include <unordered_map>
#include <vector>

#include "query/runtime/graph/element.h"

namespace braid::runtime {

class ListIndex {
 public:
  explicit ListIndex(datum::Budget& budget) : budget_(budget) {}

  Result<Column> contains(const Column& elements, const Column& lists, std::size_t rows);
  /// The same, where a datetime without a zone equals that in UTC.
  Result<Column> contains_in_utc(const ColumnPointer& elements, const Column& lists,
                                 std::size_t rows);

 private:
  /// A hash table of a list. It also serves the longer and shorter lists that start at the same
  /// address, since these share their first elements (datum/sequence.h).
  struct Table {
    struct Entry {
      std::uint32_t hash = 0;
      std::uint32_t position = UINT32_MAX;
    };
    explicit Table(datum::Budget& budget) : memory(budget) {}
    /// The entry of the first equivalent element, or the free one where it belongs.
    Entry& entry_of(const Datum& element, std::uint32_t hash);
    /// False if the memory does not suffice.
    Result<bool> cover(const Datum& longer, datum::Budget& budget);

    Datum list;
    std::size_t size = 0;
    std::vector<Entry> entries;
    /// The elements that are or contain null or NaN, without duplicates.
    std::vector<std::uint32_t> irregular;
    bool is_used = true;
    datum::Reservation memory;
  };
  /// How often a list was scanned. It does not keep the list alive, so it is only a hint.
  struct Scans {
    std::uint32_t tag = 0;
    std::uint32_t count = 0;
  };

  /// nullptr until the list has been searched often. `searches`: how many are about to follow.
  Result<Table*> table_of(const Datum& list, std::size_t searches);
  Result<Datum> search(const Datum& element, std::span<const Datum> members, Table* table);

  datum::Budget& budget_;
  std::unordered_map<const Datum*, Table> tables_;
  std::vector<Scans> scans_;
};

}  // namespace braid::runtime
