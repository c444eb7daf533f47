// SPDX-License-Identifier: Apache-2.0
// Finds out whether a publisher has renumbered the rows of a table whose key is a counter.
//
// A *witness* is a text of a row, the endpoints of an edge, or all values of a row together. A row
// has moved if one of its witnesses occurs once in each version, under different numbers, and the
// row agrees more with that other number than with its own. It examines a sample of the changed
// rows.
// Layer: load.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "txn/load/planned_rows.h"

namespace braid::write {

/// Call the methods in this order, each for all its rows.
class MovedRows {
 public:
  /// Takes the stored version of a row that has changed.
  void add_earlier(std::string_view id, const RowFields& row);
  /// Takes a loaded row that is new or changed.
  void add_later(std::string_view id, const RowFields& row);
  /// If it is false, no row has moved, and recount() can be left out.
  bool has_candidates() const;
  /// Takes any stored row.
  void recount(std::string_view id, const RowFields& row);
  /// The earlier and the later number of one moved row, if at least three and a tenth of the
  /// changed rows have moved.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> example() const;

 private:
  /// The hashes of a row's values, without its number.
  struct Cells {
    /// They are sorted.
    std::vector<std::uint64_t> all;
    std::vector<std::uint64_t> witnesses;
    /// The witness for the whole row, unless that is its only text.
    std::optional<std::uint64_t> whole;
  };
  struct Sampled {
    std::uint64_t number = 0;
    Cells cells;
    /// The count of its cells that its number still has.
    std::size_t own_agreement = 0;
  };
  struct Witness {
    const Sampled* row = nullptr;
    std::uint64_t earlier_count = 0;
    std::uint64_t later_count = 0;
    /// These two describe the last loaded row that has it.
    std::uint64_t number = 0;
    std::size_t agreement = 0;

    bool suggests_move() const {
      return later_count == 1 && number != row->number && agreement > row->own_agreement;
    }
  };

  static Cells cells_of(const RowFields& row, std::uint64_t number);

  /// It keeps the rows whose numbers have the least hashes.
  std::map<std::uint64_t, Sampled> sample_;
  std::unordered_map<std::uint64_t, Witness> witnesses_;
  /// The sampled numbers that a stored row precedes or follows.
  std::unordered_set<std::uint64_t> with_neighbour_;
};

}  // namespace braid::write
