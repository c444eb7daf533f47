// SPDX-License-Identifier: Apache-2.0
// Numbers as people write them (docs/inputs/csv.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace braid::tabular {

/// The number in JSON's syntax; nothing if `text` is not a number with this decimal mark.
std::optional<std::string> plain_number(std::string_view text, char decimal_mark);

/// Whether `number`, which was read from `text`, fails to reproduce its significant digits.
bool loses_digits(std::string_view text, double number);
bool loses_digits(std::string_view text, float number);

/// Whether the text is a number other than 0, without a unit.
bool is_bare_number(std::string_view text);

/// Whether programs write `text` for a missing value, such as NA or NULL.
bool is_missing_word(std::string_view text);
/// The same, or a mark such as - or #DIV/0! that spreadsheets and people write among numbers.
bool marks_missing_value(std::string_view text);

}  // namespace braid::tabular
