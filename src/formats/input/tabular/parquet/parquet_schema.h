// SPDX-License-Identifier: Apache-2.0
// Reads the schema of a Parquet file, including what DuckDB's own types leave out. Needs
// BRAID_DUCKDB.
// Layer: input.
// Threads: one at a time for a database.
#pragma once
#ifdef BRAID_DUCKDB

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/duckdb_database.h"
#include "base/env/file_handle.h"
#include "formats/input/tabular/arrow/array_view.h"

namespace braid::tabular::parquet {

/// With a column's name, the metadata key that marks its strings as JSON. Braid does not write
/// Parquet's own JSON annotation, because Polars reads such a column as binary.
inline constexpr std::string_view kJsonKeyPrefix = "braid.json.";

struct FileSchema {
  std::vector<arrow::Field> fields = {};
  std::string pandas_metadata = {};
  /// The number of times and UTC timestamps in nanoseconds, which DuckDB cuts to microseconds.
  std::size_t truncated_count = 0;
};

/// `parse_error` unless the file begins and ends as Parquet does.
Status check_magic(const env::FileHandle& file);
Result<FileSchema> read_file_schema(const env::duckdb::Database& database,
                                    const env::FileHandle& file);
/// A temporary copy that declares those `count` columns as timestamps without a zone, which DuckDB
/// reads exactly.
Result<env::FileHandle> copy_with_exact_types(const env::FileHandle& file, std::size_t count);
/// Turns the timestamps of such a copy back into times where the original has times.
void restore_times(const std::vector<arrow::Field>& originals, std::vector<arrow::Field>& fields);

}  // namespace braid::tabular::parquet
#endif
