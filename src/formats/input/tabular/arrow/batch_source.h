// SPDX-License-Identifier: Apache-2.0
// What the readers of Arrow and Parquet share: they choose columns, and present batches as chunks.
// Layer: input.
// Threads: as for TableSource.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/file_handle.h"
#include "formats/input/tabular/arrow/array_view.h"
#include "formats/input/tabular/input_file.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular::arrow {

class BatchReader {
 public:
  BatchReader() = default;
  BatchReader(const BatchReader&) = delete;
  BatchReader& operator=(const BatchReader&) = delete;
  virtual ~BatchReader() = default;

  virtual const std::vector<Field>& fields() const = 0;
  /// The value of the metadata key `pandas`, or the empty string.
  virtual const std::string& pandas_metadata() const = 0;
  /// Call it once, before next(), with one flag for each field.
  virtual Status start(const std::vector<bool>& is_needed) = 0;
  /// Returns null at the end. A batch has an array for each field; it may be empty if the field is
  /// not needed.
  virtual Result<std::shared_ptr<const Batch>> next() = 0;
};

/// Skipped columns are null. Errors: `unsupported` for the type of a column that is not skipped.
Result<std::unique_ptr<TableSource>> source_of(std::unique_ptr<BatchReader> reader,
                                               const Input& input);

using tabular::seekable_file;

/// `parse_error` for a file that is not valid in this format.
Error invalid_file(std::string_view format, std::string_view cause);

}  // namespace braid::tabular::arrow
