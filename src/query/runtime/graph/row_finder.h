// SPDX-License-Identifier: Apache-2.0
// Finds the rows of one table by id, key or secondary index, including those that the statement
// has created or changed.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "query/plan/relation.h"
#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

/// The values of the expressions of an algebra::IndexLookup, with one element of `one_of` as the
/// last of `equal`.
struct Probe {
  std::vector<Datum> equal;
  std::optional<Datum> low, high, prefix;
};

/// Nothing if no stored value can match.
std::optional<index::Lookup> to_lookup(const algebra::IndexLookup& lookup, const Probe& probe);

class RowFinder {
 public:
  RowFinder(GraphView& graph, const algebra::IndexLookup& lookup)
      : graph_(graph), lookup_(lookup), table_(graph.table(lookup.table)) {}

  Type element_type() const { return table_.edge_type() == nullptr ? Type::node : Type::edge; }
  /// For a lookup by id or key. Nothing if no row can have these values.
  std::optional<std::string> id_of(const Probe& probe) const;
  Status start(const Probe& probe);
  /// kNoElement after the last row.
  Result<Element> next();
  void stop();
  /// Whether the probe matches so many rows that the caller should filter the whole table, which
  /// it then reads with scan() and not with next().
  bool is_scanning() const { return scanned_ != nullptr; }
  /// Appends up to `room` rows, and returns how many.
  std::size_t scan(std::size_t room, std::vector<Element>& out);

 private:
  /// A schemaless graph has one index for each property. A choice is kept while it finds few rows.
  Result<index::Lookup> most_selective(const index::Lookup& all);
  Status scan_if_cheaper(const index::Lookup& request);

  GraphView& graph_;
  const algebra::IndexLookup& lookup_;
  TableReader& table_;
  std::unique_ptr<index::Cursor> cursor_;
  std::optional<std::size_t> member_;
  std::uint64_t rows_read_ = 0;
  const table::NumberedRows* scanned_ = nullptr;
  table::RowNumber next_row_ = 0;
  /// What comes before and after the rest of the cursor, in reverse order.
  std::vector<index::Match> ahead_;
  std::vector<Element> waiting_;
};

}  // namespace braid::runtime
