// SPDX-License-Identifier: Apache-2.0
// Returns every row of a table once, nearest to a vector first. The search widens as more rows are
// taken and ends as an exact scan, so a caller that discards rows never runs out of them.
// Layer: search. Threads: one.
#pragma once

#include "storage/search/vector_reader.h"
#include "storage/search/vector_view.h"

namespace braid::search {

struct VectorIndex {
  std::shared_ptr<const StoredVectors> stored;
  std::shared_ptr<const VectorView> view;
  /// Counts the distances that searches compute.
  std::atomic<std::uint64_t>* distances = nullptr;
};

class NearestRows {
 public:
  /// An empty query is equally far from all rows, and needs no index. A `width` other than 0
  /// replaces the measured beam of each graph.
  NearestRows(const table::NumberedRows& rows, const Field& field, std::vector<float> query,
              VectorIndex index, std::uint64_t width = 0);

  /// Gives a row that lacks a vector this one. Call it before next(), for ascending rows.
  void include(RowNumber row, const std::vector<float>& vector);

  /// kNoRow after the last. Rows without a vector come after all others, unless they
  /// lack the labels of the field.
  Result<RowNumber> next(const MayGoOn& may_go_on);
  /// The next row that has a vector, with its distance.
  Result<std::optional<Hit>> next_hit(const MayGoOn& may_go_on);
  std::size_t memory_bytes() const { return waiting_.capacity() * sizeof(Hit); }

 private:
  struct Part {
    bool is_scanned = false;
    /// Sorted: the rows that its graph has given.
    std::vector<RowNumber> found = {};
  };
  Status widen(const MayGoOn& may_go_on);
  bool search_graph(const StoredVectors::Part& stored, Part& part);
  Status scan(const StoredVectors::Part& stored, Part& part, const MayGoOn& may_go_on);
  /// Adds a row whose distance measure_pending() computes.
  void add(RowNumber row, const float* vector);
  void measure_pending();

  const table::NumberedRows& rows_;
  VectorReader vectors_;
  const Metric metric_;
  const Distance distance_;
  const std::vector<float> query_;
  const VectorIndex index_;
  const std::size_t width_;
  std::vector<Part> parts_;
  /// A heap with the nearest row on top.
  std::vector<Hit> waiting_;
  std::vector<const float*> pending_;
  std::vector<RowNumber> included_;
  std::size_t taken_ = 0;
  /// How many rows may be taken before the search widens, and how often it has.
  std::size_t depth_ = 0;
  std::size_t rounds_ = 0;
  RowNumber next_null_ = 0;
};

}  // namespace braid::search
