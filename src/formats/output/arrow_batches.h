// SPDX-License-Identifier: Apache-2.0
// Collects the rows of an ExportTable into Arrow record batches.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <vector>

#include "base/columns/arrow/builder.h"
#include "base/columns/arrow/record_batch.h"
#include "formats/output/export_table.h"

namespace braid::output {

class ArrowBatches {
 public:
  /// `extra`: fields after those of the table. The caller builds their arrays.
  explicit ArrowBatches(const ExportTable& rows,
                        const std::vector<columnar::arrow::Field>& extra = {});

  const columnar::arrow::SchemaPointer& schema() const { return schema_; }
  /// Whether the table's columns are those of a fragment.
  bool is_stored_form() const { return is_stored_form_; }

  Status append(std::span<const Value> row);
  std::size_t size() const { return size_; }
  /// Whether the batch has `rows_max` rows or 64 MiB.
  bool is_full(std::size_t rows_max) const;
  /// Ends the batch and starts the next.
  Result<columnar::arrow::RecordBatch> take(
      const std::vector<columnar::arrow::ArrayPointer>& extra = {});

 private:
  const ExportTable& rows_;
  const std::vector<ExportTable::Column> columns_;
  bool is_stored_form_ = true;
  columnar::arrow::SchemaPointer schema_;
  std::vector<std::unique_ptr<columnar::arrow::ArrayBuilder>> builders_;
  std::size_t size_ = 0;
};

}  // namespace braid::output
