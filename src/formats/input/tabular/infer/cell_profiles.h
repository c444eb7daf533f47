// SPDX-License-Identifier: Apache-2.0
// Adds cells to what a survey knows of the types of their columns. That uses other members of a
// ColumnSurvey than the search for keys does, so one thread can do each.
// Layer: input. Threads: one for each column.
#pragma once

#include <cstdint>
#include <span>

#include "formats/input/tabular/infer/survey.h"

namespace braid::tabular::infer {

/// Requires: the cell is neither absent nor null.
void profile_cell(const Cell& cell, const HeaderField& field, const Column& read,
                  std::uint64_t line, ColumnSurvey& column);

/// Calls profile_cell() for the properties of all good rows of a chunk. `columns` has an entry for
/// each field that holds a property.
Status profile_rows(Chunk& chunk, const TableHeader& header, bool is_edge,
                    std::span<ColumnSurvey* const> columns);

}  // namespace braid::tabular::infer
