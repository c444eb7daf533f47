// SPDX-License-Identifier: Apache-2.0
// Describes DuckDB's types and vectors as fields and array views. Needs BRAID_DUCKDB.
// Layer: input.
// Threads: pure functions.
#pragma once
#ifdef BRAID_DUCKDB

#include <cstdint>

#include "base/env/duckdb_api.h"
#include "formats/input/tabular/arrow/array_view.h"

namespace braid::tabular::parquet {

/// Supports the types that DuckDB reads from Parquet.
arrow::Field field_of(const env::duckdb::LogicalType& type);

/// Points into the vector, and adds its size to `size_bytes`. Requires: a supported type.
arrow::ArrayView view_of(const arrow::Field& field, duckdb_vector vector, std::uint64_t length,
                         std::uint64_t& size_bytes);

}  // namespace braid::tabular::parquet
#endif
