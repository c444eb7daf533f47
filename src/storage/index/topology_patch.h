// SPDX-License-Identifier: Apache-2.0
// What keeps a FragmentTopology from fitting other fragments of its tables. Fragments are numbered
// oldest first, so a small load or flush leaves most row numbers as they were.
// Layer: index. Threads: values.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "storage/index/fragment_topology.h"

namespace braid::index {

/// Something of an edge table and of the tables of its endpoints.
template <class Rows>
struct EdgeTables {
  std::shared_ptr<const Rows> edges;
  std::shared_ptr<const Rows> sources;
  std::shared_ptr<const Rows> targets;
  friend bool operator==(const EdgeTables&, const EdgeTables&) = default;
};

/// A topology and the rows whose numbers it holds.
struct TopologyBase {
  std::shared_ptr<const FragmentTopology> lists;
  EdgeTables<table::FragmentRows> rows;

  /// Once all arrays are unpacked.
  std::size_t memory_bytes() const {
    if (lists->array_bytes() != 0) return lists->array_bytes();
    return sizeof(RowNumber) *
           (std::size_t{4} * rows.edges->end() + rows.sources->end() + rows.targets->end());
  }
};

struct NumberedEdge {
  RowNumber source = table::kNoRow;
  RowNumber target = table::kNoRow;
  RowNumber edge = table::kNoRow;
  friend auto operator<=>(const NumberedEdge&, const NumberedEdge&) = default;
};

struct TopologyPatch {
  /// Nothing if more than about `edges_max` edges differ. Reads no rows.
  static Result<std::optional<TopologyPatch>> of(const TopologyBase& base,
                                                 const EdgeTables<table::FragmentRows>& rows,
                                                 std::uint64_t edges_max);

  /// The entries of the base with a number that now means no row or another row.
  std::vector<NumberedEdge> stale;
  /// The live edges of the fragments that have no other entry in the base, ascending.
  std::vector<RowNumber> missing;
};

}  // namespace braid::index
