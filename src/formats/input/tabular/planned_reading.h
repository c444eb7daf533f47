// SPDX-License-Identifier: Apache-2.0
// Applies the plan to the parts of reading that precede the rows: the encoding of a text, and the
// tables of a file that has several.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// Converts the text from this encoding, unless its first bytes beyond ASCII are UTF-8.
load::ByteSource utf8_or_planned(load::ByteSource source, std::string encoding, std::string file);

using SetOpener = std::function<Result<std::unique_ptr<TableSet>>(Input)>;
/// Opens a workbook or a database, and each of its tables as the plan of that table says.
/// `warnings` outlives the result. Requires: Input::plans.
Result<std::unique_ptr<TableSet>> open_planned_set(env::Env& env, Input input,
                                                   load::Warnings& warnings, SetOpener open);
/// Leaves out the tables that an earlier load did not select. `input` needs no bytes.
Result<std::unique_ptr<TableSet>> with_planned_tables(std::unique_ptr<TableSet> set, Input input,
                                                      load::Warnings& warnings);

}  // namespace braid::tabular
