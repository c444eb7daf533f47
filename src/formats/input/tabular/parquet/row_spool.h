// SPDX-License-Identifier: Apache-2.0
// Holds rows in a temporary file until DuckDB asks for them. Needs BRAID_DUCKDB.
// Layer: input.
// Threads: one at a time.
#pragma once
#ifdef BRAID_DUCKDB

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "base/env/duckdb_api.h"
#include "base/env/spool.h"
#include "base/util/coding.h"
#include "formats/input/tabular/parquet/parquet_writer.h"

namespace braid::tabular::parquet {

/// The type of the vectors that RowSpool::read() fills.
env::duckdb::LogicalType logical_type_of(const columnar::PropertyType& type);

class RowSpool {
 public:
  RowSpool(std::vector<ParquetColumn> columns, env::Spool file)
      : columns_(std::move(columns)), file_(std::move(file)) {}

  const std::vector<ParquetColumn>& columns() const { return columns_; }
  /// The average size of a row in the block where that is largest; at least 1.
  std::uint64_t row_bytes() const { return row_bytes_; }
  bool has_negative_zero() const { return has_negative_zero_; }

  /// Errors: `type_error` for a value that its column cannot hold.
  Status add(std::span<const Value> row);
  /// Call it after the last row.
  Status flush();
  /// Fills the chunk with the next block of rows, or leaves it empty at the end.
  Status read(duckdb_data_chunk chunk);

 private:
  struct Block {
    std::uint64_t offset = 0;
    std::uint64_t size_bytes = 0;
    std::uint64_t row_count = 0;
  };

  std::vector<ParquetColumn> columns_;
  env::Spool file_;
  base::ByteWriter buffer_;
  Block open_block_;
  std::vector<Block> blocks_;
  std::size_t next_block_ = 0;
  std::uint64_t row_bytes_ = 1;
  bool has_negative_zero_ = false;
};

}  // namespace braid::tabular::parquet
#endif
