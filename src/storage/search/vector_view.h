// SPDX-License-Identifier: Apache-2.0
// The vectors of one length in one property of one table in one snapshot. The views of later
// snapshots and of other branches share all that is unchanged.
// Layer: search. Threads: values.
#pragma once

#include <atomic>

#include "storage/search/vector_graph.h"

namespace braid::search {

/// The vectors of the fragments, and the graphs that cover them.
struct StoredVectors {
  static constexpr std::size_t kNoFragment = SIZE_MAX;
  struct Part {
    /// Null if they are scanned.
    VectorGraph::Pointer graph = nullptr;
    /// One for each member of the graph. Each fragment is in one part, and kNoFragment in others.
    std::vector<std::size_t> fragments = {};
    std::size_t size = 0;
  };

  /// One for each fragment.
  std::vector<VectorSegment::Pointer> segments;
  /// The last one has no graph.
  std::vector<Part> parts;
  /// The files that the graphs were chosen from.
  std::vector<std::string> graph_names;
  mutable std::atomic<std::uint64_t> uses{0};
};

struct VectorView {
  /// Whether the snapshot shows the vector that a fragment has for this row.
  bool is_stored(RowNumber row) const {
    return rows->is_live(row) && (rows->delta(row) == nullptr || is_unchanged[row]);
  }
  /// Reads only the rows in which `next` differs. `field` has the length of the vectors.
  Result<VectorView> derived(const table::NumberedRows& next, const StoredVectors& stored,
                             const Field& field, const MayGoOn& may_go_on) const;

  std::optional<table::NumberedRows> rows;
  /// The unflushed rows whose vector equals their stored one, so that a graph still finds them.
  table::RowMap<bool> is_unchanged = table::RowMap<bool>(rows->end());
  /// The vectors of the other unflushed rows. Those that are not copies point into `rows`.
  table::RowMap<std::shared_ptr<const float>> unflushed =
      table::RowMap<std::shared_ptr<const float>>();
  std::size_t unflushed_count = 0;
};

}  // namespace braid::search
