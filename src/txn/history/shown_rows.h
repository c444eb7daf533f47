// SPDX-License-Identifier: Apache-2.0
// Presents stored rows in the user's terms: labels and properties for a schemaless graph, and one
// name for all tables of an edge type.
// Threads: values and pure functions.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "braid/history.h"
#include "storage/table/change_set.h"

namespace braid::history {

/// Sums changes by type name, in the order in which the names first occur.
class TypeTotals {
 public:
  TypeChange& of(const std::string& type, bool is_edge);
  void count(const std::string& type, bool is_edge, RowChange::Kind kind);
  std::vector<TypeChange> take() && { return std::move(totals_); }

 private:
  std::vector<TypeChange> totals_;
  std::map<std::pair<std::string, bool>, std::size_t> indexes_;
};

/// The name under which diffs and conflicts list the type of a schemaless edge.
inline constexpr const char* kEdgeTypeField = "@type";

/// Nullopt if the rows are equal. A row that does not exist is null, and one of the two exists.
std::optional<RowDiff> compare_schemaless_rows(const schema::RecordType& type, bool is_edge,
                                               const table::RowImage* before,
                                               const table::RowImage* after);

/// Sets the type, labels and properties of `out`. `before` is null if it is unknown or absent.
void describe_schemaless_change(const schema::RecordType& type, const table::RowImage* before,
                                const table::RowImage& after, RowChange& out);

/// Sets `from_type` and `to_type` if the table is one of several of an edge type.
template <class Row>
void set_endpoint_types(const schema::Schema& schema, TableId table, Row& row) {
  const schema::EdgeType* const edge = schema.edge_type(table);
  if (edge == nullptr || edge->table_count == 1) return;
  row.from_type = schema.from_type(*edge).name;
  row.to_type = schema.to_type(*edge).name;
}
void set_endpoint_types(const schema::Schema& schema, TableId table, RowDiff& row);

}  // namespace braid::history
