// SPDX-License-Identifier: Apache-2.0
// Reads Parquet files with DuckDB (docs/inputs/parquet.md).
// Layer: input.
// Threads: as for TableSource.
#pragma once

#include <memory>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// Reads the input's file, or a temporary copy of its bytes. Errors: `parse_error`,
/// `resource_limit`; `unsupported` for a column's type, and without DuckDB.
Result<std::unique_ptr<TableSource>> open_parquet(env::Env& env, const Input& input);

}  // namespace braid::tabular
