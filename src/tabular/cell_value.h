// SPDX-License-Identifier: Apache-2.0
// Converts cells to the values of properties.
// Layer: tabular.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>

#include "load/value_reader.h"
#include "load/warnings.h"
#include "tabular/table_source.h"

namespace braid::tabular {

/// Warnings get the line and the column, but not the file. Requires: the cell is not absent.
std::optional<load::ValueProblem> read_cell(const Cell& cell, const Column& column,
                                            const columnar::PropertyType& type, std::uint64_t line,
                                            load::Warnings& warnings, Value& out);

}  // namespace braid::tabular
