// SPDX-License-Identifier: Apache-2.0
// Compares the first row of a table with the rows below it, to tell a header from data.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <string_view>

#include "formats/input/tabular/csv/splitter.h"

namespace braid::tabular::csv {

bool is_usual_column_name(std::string_view name);
bool is_number_or_date(std::string_view text);

/// Whether a first row with numbers or dates names the columns, as `country,2019,2020` does.
bool has_numbered_header(std::string_view rows, Dialect dialect);
/// Whether a first row of text is data, because its values or their forms recur below it.
bool first_row_recurs(std::string_view rows, Dialect dialect);

}  // namespace braid::tabular::csv
