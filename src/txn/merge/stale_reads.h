// SPDX-License-Identifier: Apache-2.0
// Finds why the writes of one side cannot have come second (stale_commits.h).
// Layer: merge. Threads: one.
#pragma once

#include <set>
#include <vector>

#include "txn/merge/taken_back.h"

namespace braid::merge {

/// A write relied on a row that the other side changed.
struct StaleRead {
  /// An index into the side's footprints.
  std::size_t write = 0;
  RowId row;
  /// Nothing if the write relied on whether the row is there.
  std::optional<table::CellName> cell;
  /// The hashes of the nodes and the look-up that it concerns. Unused ones are 0.
  std::array<std::uint64_t, 3> places = {};
};

struct StaleReads {
  std::vector<StaleRead> all;
  /// There were too many to list. Each stale write and each row is then listed at least once.
  bool is_partial = false;
  history::Charge memory;
};

/// The place of a node.
std::uint64_t place_of(const CorrectedSides& sides, const RowId& node);

/// It ignores the writes in `lost`.
Result<StaleReads> find_stale_reads(const Disputes& disputes, Side side,
                                    const std::set<std::size_t>& lost);

}  // namespace braid::merge
