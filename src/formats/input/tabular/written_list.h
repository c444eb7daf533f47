// SPDX-License-Identifier: Apache-2.0
// Splits a list that is written in one cell, but not as JSON (docs/inputs/csv.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace braid::tabular {

/// Moves a Python string literal from the front of `text` to `out`. Returns false if it is
/// malformed. Requires: `text` begins with its quote.
bool take_quoted_element(std::string_view& text, std::string& out);

/// Whether the text is enclosed in [] or {}.
bool is_bracketed_list(std::string_view text);

/// Visits the elements between the brackets, as Python, NumPy and PostgreSQL write them. Returns
/// false if the list is malformed or `visit` returns false. Requires: is_bracketed_list(text).
bool split_bracketed_list(
    std::string_view text, bool has_numbers,
    const std::function<bool(std::string_view element, bool is_quoted)>& visit);

}  // namespace braid::tabular
