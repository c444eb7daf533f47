// SPDX-License-Identifier: Apache-2.0
// Treats the versions of a typed or schemaless row as lists of the same cells, and knows these by
// the names that footprints have for them.
// Layer: merge. Threads: one.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "txn/merge/schemaless_columns.h"

namespace braid::merge {

using CellNames = std::set<table::CellName>;

/// The merge rules that `declaring`, which is a version of `type`, has for a column. `columns` is
/// null for a typed row. `labels` are those of any version of a schemaless row.
std::set<schema::MergeRule> rules_of_column(const schema::RecordType& type,
                                            const SchemalessColumns* columns, std::size_t column,
                                            const schema::RecordType& declaring,
                                            const std::vector<std::string>& labels);

class RowCells {
 public:
  /// An empty `type` stands for a row of one value. It rewrites schemaless versions, until
  /// restore().
  RowCells(schema::TypeRef type, const std::vector<MaybeRow*>& versions);

  const std::vector<Cell>& cells() const { return cells_; }
  /// Null unless the row is schemaless.
  const SchemalessColumns* columns() const { return columns_ ? &*columns_ : nullptr; }
  table::CellName name(const schema::Member& member) const;
  /// The rule that `declaring` has, which is a version of the type or null.
  std::optional<schema::MergeRule> rule(const Cell& cell,
                                        const schema::RecordType* declaring) const;
  /// The value from which an inserted row starts.
  Value initial(const Cell& cell) const;
  void restore(MaybeRow& row) const;

 private:
  schema::TypeRef type_;
  std::vector<std::string> labels_;
  std::optional<SchemalessColumns> columns_;
  std::vector<Cell> cells_;
};

/// The row `to` with the named cells of `from`. A text and its vectors are copied together.
table::RowImage with_cells(schema::TypeRef type, MaybeRow from, MaybeRow to,
                           const CellNames& names);

/// Returns `to` with the values of `from` that neither it nor its version `earlier` has. A row that
/// takes the place of another inherits those.
table::RowImage with_missing_cells(schema::TypeRef type, MaybeRow from, MaybeRow to,
                                   MaybeRow earlier = {});

/// The row's id and ends, without labels and values.
table::RowImage without_values(schema::TypeRef type, const table::RowImage& row);

}  // namespace braid::merge
