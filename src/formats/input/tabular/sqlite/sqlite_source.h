// SPDX-License-Identifier: Apache-2.0
// Reads the tables of an SQLite database (docs/inputs/sqlite.md).
// Layer: input.
// Threads: as TableSet.
#pragma once

#include <memory>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// `env` and `warnings` outlive the result.
Result<std::unique_ptr<TableSet>> open_sqlite(env::Env& env, Input input, load::Warnings& warnings);

}  // namespace braid::tabular
