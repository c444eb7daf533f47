// SPDX-License-Identifier: Apache-2.0
// Spark writes an instant as INT96, which has no zone, and records its own types in the metadata.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <span>
#include <string_view>

#include "formats/input/tabular/arrow/array_view.h"

namespace braid::tabular::parquet {

inline constexpr std::string_view kSparkSchemaKey = "org.apache.spark.sql.parquet.row.metadata";

/// Gives the zone UTC to the timestamps without one that Spark's schema calls instants. Ignores
/// what is malformed or does not match the fields.
void apply_spark_schema(std::string_view json, std::span<arrow::Field> fields);

}  // namespace braid::tabular::parquet
