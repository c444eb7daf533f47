// SPDX-License-Identifier: Apache-2.0
// Detects the decimal mark and the date order of each column from its first values.
// Layer: tabular.
// Threads: pure functions.
#pragma once

#include <string_view>

#include "tabular/table_source.h"

namespace braid::tabular::csv {

/// Sets what Column::values leaves open and `rows` settle.
void detect_spelling(std::string_view rows, char delimiter, Columns& columns);

}  // namespace braid::tabular::csv
