// SPDX-License-Identifier: Apache-2.0
// The column `@row`, which identifies the rows of a table that has no key.
// Layer: input.
// Threads: as TableSource.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

/// Its value is a hash of the table's name, the row's place and the row's text. So two readings of
/// a file agree, and another row in the same place of a later file is another node.
inline constexpr std::string_view kRowIdColumn = "@row";

bool names_row_ids(const InputOptions& options);
/// Appends the column if the options name it.
std::unique_ptr<TableSource> with_row_ids(std::unique_ptr<TableSource> table,
                                          const std::string& name, const InputOptions& options);

}  // namespace braid::tabular
