// SPDX-License-Identifier: Apache-2.0
// Applies InputOptions::table to a file of several tables.
// Layer: input.
// Threads: as TableSet.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "formats/input/tabular/table_set.h"

namespace braid::tabular {

/// The indexes of at least one table. Errors: `bad_request` for an unknown table, and for an option
/// that describes one table if several are selected; `parse_error` if the file has none.
Result<std::vector<std::size_t>> choose_tables(const TableSet& set, const InputOptions& options);

/// For callers that read one table. The result owns the set.
Result<std::unique_ptr<TableSource>> open_only_table(std::unique_ptr<TableSet> set,
                                                     const InputOptions& options);

}  // namespace braid::tabular
