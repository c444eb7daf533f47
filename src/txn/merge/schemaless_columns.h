// SPDX-License-Identifier: Apache-2.0
// Gives the versions of one schemaless row a column for each label and property that any of them
// has, so that they merge by the same rules as typed rows.
// Threads: one.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "txn/merge/merged_table.h"

namespace braid::merge {

/// The value of a property for a resolution, as SchemalessColumns::resolved_value() gives it.
Result<Value> resolved_field(const Value& given);

class SchemalessColumns {
 public:
  /// Rewrites the versions in place. A label's column holds true or null.
  SchemalessColumns(bool is_edge, const std::vector<std::optional<table::RowImage>*>& versions);

  /// Returns a row to its stored form.
  void restore(table::RowImage& row) const;

  /// One for each column, after the endpoints of an edge. A computed vector joins its text.
  std::vector<Cell> cells(schema::TypeRef type) const;
  /// As those of MergedTable, for any cell but the endpoints.
  std::string cell_name(const Cell& cell) const;
  Value cell_value(const std::optional<table::RowImage>& row, const Cell& cell) const;
  std::size_t first_property() const { return is_edge_ ? 1 : labels_.size(); }
  /// The property's name, ":Label" or "@type".
  std::string name(std::size_t column) const;
  /// The column's value for a resolution, which may use extended JSON. Errors: `type_error`,
  /// `resource_limit`.
  Result<Value> resolved_value(std::size_t column, const Value& given) const;

 private:
  void spread(table::RowImage& row) const;
  std::optional<std::size_t> column_of(const std::string& property) const;

  bool is_edge_;
  /// Both are sorted.
  std::vector<std::string> labels_;
  std::vector<std::string> properties_;
};

}  // namespace braid::merge
