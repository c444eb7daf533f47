// SPDX-License-Identifier: Apache-2.0
// Counts the edges of foreign keys that a refresh takes from rows which stay.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <string>
#include <vector>

#include "txn/load/refresh_load.h"
#include "txn/load/version_doubts.h"

namespace braid::write {

struct LostEdges {
  /// The type of the edges, and the labels of the rows that have the key and that it names.
  std::string type;
  std::string owner;
  std::string target;
  RowCounts counts = {};
};

/// The result has the foreign keys that lose any. An edge whose row gets another is not lost.
Result<std::vector<LostEdges>> lost_edges(const PlannedRows& load, const table::Image& source,
                                          const table::DerivedEdges& derived,
                                          const RowIds& leaving);

}  // namespace braid::write
