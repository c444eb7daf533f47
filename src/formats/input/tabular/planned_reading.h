// SPDX-License-Identifier: Apache-2.0
// Applies the plan to a file that has several tables.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

using SetOpener = std::function<Result<std::unique_ptr<TableSet>>(Input)>;
/// Opens a workbook or a database, and each of its tables as the plan of that table says.
/// `warnings` outlives the result. Requires: Input::plans.
Result<std::unique_ptr<TableSet>> open_planned_set(env::Env& env, Input input,
                                                   load::Warnings& warnings, SetOpener open);
/// Leaves out the tables that an earlier load did not select. `input` needs no bytes.
Result<std::unique_ptr<TableSet>> with_planned_tables(std::unique_ptr<TableSet> set, Input input,
                                                      load::Warnings& warnings);

}  // namespace braid::tabular
