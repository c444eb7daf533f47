// SPDX-License-Identifier: Apache-2.0
// Writes rows as a Parquet file (docs/inputs/parquet.md). The same columns and rows give the same
// bytes. The rows pass through temporary files, so memory does not grow with their number.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/value/type.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid::tabular {

struct ParquetColumn {
  std::string name;
  /// Any value or list element may be null, and a number may be narrower than its column. A Json
  /// column takes any value. So does a String column, which holds other values as JSON text.
  columnar::PropertyType type = {};
  /// Whether a Json column is written as extended JSON (base/value/document_text.h).
  bool is_extended_json = false;
};

class ParquetWriter {
 public:
  /// The same type as ExportSink.
  using Sink = std::function<Status(std::string_view piece)>;

  /// Errors: `unsupported` without DuckDB, without columns, or if two names differ only in case.
  static Result<std::unique_ptr<ParquetWriter>> open(std::vector<ParquetColumn> columns, Sink sink);

  ParquetWriter() = default;
  ParquetWriter(const ParquetWriter&) = delete;
  ParquetWriter& operator=(const ParquetWriter&) = delete;
  virtual ~ParquetWriter() = default;

  /// Requires: one value for each column, and no earlier error.
  virtual Status add(std::span<const Value> row) = 0;
  /// Sends the file to the sink. Call it once.
  virtual Status finish() = 0;
};

}  // namespace braid::tabular
