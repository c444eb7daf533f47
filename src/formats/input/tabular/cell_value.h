// SPDX-License-Identifier: Apache-2.0
// Converts cells to the values of properties.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "formats/input/tabular/table_source.h"
#include "formats/input/value_reader.h"
#include "formats/input/warnings.h"

namespace braid::tabular {

/// Whether the cell is a wide decimal of Parquet or Arrow, or a list of decimals. Such a column is
/// declared as String, which holds all its digits, but its cells are JSON numbers.
inline bool holds_decimals(const Cell& cell, const Column& column) {
  return cell.kind == Cell::Kind::kJson && column.type &&
         column.type->kind == columnar::ScalarKind::string;
}

// Two kinds of values that only a schemaless graph can store. Their types are for read_cell(), and
// are printed as those that a typed graph uses in their place.

/// `crs` is that of the points that state none, and may be empty.
columnar::PropertyType point_type(std::string crs, bool is_list);
/// Requires: a list.
columnar::PropertyType with_null_elements(columnar::PropertyType list);

/// Warnings get the line and the column, but not the file. Requires: the cell is not absent.
std::optional<load::ValueProblem> read_cell(const Cell& cell, const Column& column,
                                            const columnar::PropertyType& type, std::uint64_t line,
                                            load::Warnings& warnings, Value& out);

}  // namespace braid::tabular
