// SPDX-License-Identifier: Apache-2.0
// Counts the rows of a table by their labels, and their properties by the shapes of the values.
// The first census reads one row of each shape. A later one subtracts the old version of each row
// that differs, and adds the new one.
//
// Invariants
//   I10 A census is that of the live rows that it was given, whichever census it was derived from.
//       It has no entry with a count of 0, so it says nothing about other rows.
// Layer: index. Threads: immutable; any thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/index/row_shapes.h"

namespace braid::index {

/// A group of nodes or edges.
struct Population {
  /// How many values have each shape.
  using Shapes = std::map<ValueShape, std::int64_t>;

  std::int64_t count = 0;
  std::map<std::string, Shapes, std::less<>> properties;

  /// Adds so many rows like this one. A negative number takes them away.
  Status add(ShapeReader& reader, table::RowNumber row, std::int64_t rows);
  void add(const Population& other);
  std::size_t memory_bytes() const;
};

/// The numbers whose rows or visibility may differ, ascending. Nothing if the fragments differ.
std::optional<std::vector<table::RowNumber>> differing_rows(const table::NumberedRows& one,
                                                            const table::NumberedRows& other);
/// Whether reading so many rows singly takes longer than a new census of all.
inline bool is_recount_cheaper(std::uint64_t rows, std::uint64_t all) {
  return rows > 1024 + (all / 16);
}
inline bool has_live_row(const table::NumberedRows& rows, table::RowNumber row) {
  return row < rows.end() && rows.is_live(row);
}

struct RowCensus {
  using Pointer = std::shared_ptr<const RowCensus>;

  /// Counts only the rows with `label`, unless that is empty. `earlier` may be null, or any census
  /// of this table and label under the same schema. With `inside`, it counts the parts of that
  /// property (ShapeReader), as `earlier` must have done, and the first census reads every row.
  static Result<Pointer> of(const ShapeSource& source, TableId table, const std::string& label,
                            table::NumberedRows::Pointer rows, const Pointer& earlier,
                            std::optional<std::string_view> inside = {});

  /// By the sorted labels, or the edge type.
  std::map<std::vector<std::string>, Population> groups;
  /// The smallest id of each label or type. Only the census of a whole schemaless table has them.
  std::map<std::string, std::string> first_ids;
  table::NumberedRows::Pointer rows;
  env::CacheCharge charge;
  /// How many rows were read singly to make it.
  std::uint64_t rows_read = 0;
};

}  // namespace braid::index
