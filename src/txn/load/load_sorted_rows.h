// SPDX-License-Identifier: Apache-2.0
// How the rows of a load pass through the sort by id.
//
// A record has a row's table and id as its key, and the row's ordinal as its order. If the row's
// block is in memory, the payload is only the number of that block, so the values stay where they
// are. A row of a spilled block is carried in the payload, unless it is very large.
// Layer: load. Threads: one for each object and each call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/env/record_sorter.h"
#include "txn/load/load_piece_builder.h"

namespace braid::write {

/// The order of the record for an edge that leaves its table. It follows the rows with the same id.
inline constexpr std::uint64_t kDepartureOrder = UINT64_MAX;

/// Makes the payloads for the rows of one block.
class SortPayloads {
 public:
  /// `block` is the one with this index in `rows`, and outlives this object.
  SortPayloads(const LoadRows& rows, std::size_t index, const table::PackedBlock& block);

  /// The result lasts until the next call.
  std::string_view of(std::size_t row);

 private:
  /// Null if the block stays in memory.
  const table::PackedBlock* spilled_;
  std::string payload_;
};

/// Gives the builder the rows and departures of a range.
Status add_sorted_rows(const LoadPlan& plan, const env::RecordSorter& sorted,
                       const env::RecordSorter::Range& range, PieceBuilder& builder);

}  // namespace braid::write
