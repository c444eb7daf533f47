// SPDX-License-Identifier: Apache-2.0
// Reads the sheets of an xlsx workbook as tables (docs/inputs/xlsx.md).
// Layer: input.
// Threads: as TableSet.
#pragma once

#include <memory>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// Leaves out empty sheets, and hidden ones that InputOptions::table does not name. `warnings`
/// outlives the result.
Result<std::unique_ptr<TableSet>> open_xlsx(env::Env& env, Input input, load::Warnings& warnings);

}  // namespace braid::tabular
