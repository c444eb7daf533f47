// SPDX-License-Identifier: Apache-2.0
// The column `@types` of an export with a column for each property (docs/user/data/exporting.md).
// It has a note for each value whose cell alone would be read as another value.
//
// Invariant
//   TN1  read_noted_cell() gives the stored value back from the cell that an export writes for it.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string_view>

#include "formats/input/tabular/table_source.h"
#include "formats/input/value_reader.h"

namespace braid::tabular {

/// The note of a cell that holds extended JSON.
inline constexpr std::string_view kJsonNote = "json";

/// A type's name. For a list, a list of one name for each element, or of one for all elements.
/// Requires: a canonical document without objects, nulls or nested lists.
Value type_note_of(const Value& stored);

/// Whether this CSV field is read as `stored` without a note, whatever the other fields are.
bool is_evident_in_csv(std::string_view field, const Value& stored);

/// Gives a canonical document. `note` may be null, and is ignored if the cell was changed so that
/// it does not fit. Requires: the cell is neither absent nor null.
std::optional<load::ValueProblem> read_noted_cell(const Cell& cell, const Column& column,
                                                  const Value* note, Value& out);

}  // namespace braid::tabular
