// SPDX-License-Identifier: Apache-2.0
// Detects the decimal mark and the date order of each column from its first values.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular::csv {

/// Sets what Column::values leaves open and `rows` prove, or else Input::planned.
/// Errors: `bad_request` if the file departs from a stored option and has ambiguous values.
Status detect_spelling(std::string_view rows, Dialect dialect, const Input& input, Columns& columns,
                       load::Warnings& warnings);

/// Begins the line that gives saved bad rows the spelling of the file that they came from.
inline constexpr std::string_view kSpellingLinePrefix = "# braid:";

/// For example "# braid: decimal-comma=2+3 dmy=4". Empty if no value depends on the other rows.
std::string spelling_line(const Columns& columns);
/// Sets what Column::values leaves open. Returns false if the line is malformed.
bool apply_spelling_line(std::string_view line, Columns& columns);

}  // namespace braid::tabular::csv
