// SPDX-License-Identifier: Apache-2.0
// The text of cells, and errors about cells and columns.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "formats/input/tabular/table_source.h"
#include "formats/input/value_reader.h"

namespace braid::tabular {

/// Empty for a null. `buffer` holds the text of a value that has none.
std::string_view cell_text(const Cell& cell, std::string& buffer);
/// The same for an id, without the blanks around an unquoted integer or the ".0" after it.
std::string_view cell_id(const Cell& cell, std::string& buffer);
/// Whether it is missing, NaN or an empty string.
bool is_blank(const Cell& cell);
/// Whether the row has no fault and only such cells. Every reader skips these rows.
bool is_blank(const Row& row);
/// Makes a value of each cell that plain JSON would misread. Numbers keep their digits.
Status read_extended_cell(Cell& cell);
/// Whether the value has NaN or an infinity, at any depth.
bool has_non_finite(const Value& value);
/// The Vector of a packed list of floats, if the type is one and the numbers fit.
std::optional<Value> packed_vector(const Value& value, const columnar::PropertyType& type,
                                   bool may_round);
/// Whether all elements are values of this kind. Null is none.
bool has_only(columnar::ScalarKind kind, const Value::List& list);
/// At most 80 characters, without control characters.
std::string excerpt_of(std::string_view text);

/// Whether the text is an integer as Braid prints it: no plus sign, no leading zero.
inline bool is_plain_integer(std::string_view text) {
  if (text == "0") return true;
  if (text.starts_with('-')) text.remove_prefix(1);
  return !text.empty() && text.front() != '0' &&
         std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

load::ValueProblem cell_problem(std::string message, std::string expected, std::string remedy = {});
/// Has the details of the JSONL reader's errors.
Error cell_error(const std::string& file, const Row& row, std::string_view column, const Cell& cell,
                 const load::ValueProblem& problem);
Error column_error(ErrorCode code, std::string message, std::string_view column,
                   std::string remedy);
load::ValueProblem null_endpoint_problem();
Error missing_endpoints_error();
Error missing_type_error();
/// Adds the detail `file` unless the error has it.
Error naming_file(const Error& error, const std::string& file);

}  // namespace braid::tabular
