// SPDX-License-Identifier: Apache-2.0
// Options for messages, as marked text, whose values the options' own parsers read as the names
// that are given here.
// Layer: input. Threads: pure functions.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace braid::tabular {

/// `target` is read like a column of a header.
std::string rename_hint(std::string_view column, std::string_view target);
/// Loads the column into `property`, with a type of a header such as "double[]".
std::string retype_hint(std::string_view column, std::string_view property, std::string_view type);
/// The remedy for the column at `index` if an earlier one has the same name.
std::string repeated_column_hint(std::size_t index, std::string_view name);
std::string reference_hint(std::string_view column, std::string_view type);
std::string columns_hint(std::span<const std::string> names);

}  // namespace braid::tabular
