// SPDX-License-Identifier: Apache-2.0
// Converts cells to the values of properties.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>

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

/// Warnings get the line and the column, but not the file. Requires: the cell is not absent.
std::optional<load::ValueProblem> read_cell(const Cell& cell, const Column& column,
                                            const columnar::PropertyType& type, std::uint64_t line,
                                            load::Warnings& warnings, Value& out);

}  // namespace braid::tabular
