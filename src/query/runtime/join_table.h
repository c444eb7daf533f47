// SPDX-License-Identifier: Apache-2.0
// The build side of a hash join: rows that are found by key, in the order in which they were added.
// Layer: runtime. Threads: one until it is sealed, then any.
#pragma once

#include <span>

#include "query/runtime/batch.h"
#include "query/runtime/group_table.h"

namespace braid::runtime {

/// Keys under which a datetime without a zone meets that in UTC. A filter checks each match.
std::vector<ColumnPointer> zoned_keys(std::span<const ColumnPointer> keys);

class JoinTable {
 public:
  explicit JoinTable(datum::Budget& budget) : rows_(budget), groups_(budget) {}

  Status add(const Batch& batch, std::span<const ColumnPointer> keys);
  /// Called once, after the last add().
  void seal();

  const RowBuffer& rows() const { return rows_; }
  /// For each row of the keys, where follow() begins. A key with a null has no match.
  Selection first_matches(std::span<const ColumnPointer> keys, std::size_t size) const;
  /// Appends up to `room` rows from `match` on, advances it, and returns how many.
  std::size_t follow(std::uint32_t& match, std::size_t room, Selection& out) const {
    std::size_t made = 0;
    for (; made < room && match != GroupTable::kAbsent; ++made, match = next_row_[match])
      out.push_back(match);
    return made;
  }

 private:
  RowBuffer rows_;
  GroupTable groups_;
  Selection first_row_;
  /// Until seal(), the group of each row.
  Selection next_row_;
};

}  // namespace braid::runtime
