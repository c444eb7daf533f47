// SPDX-License-Identifier: Apache-2.0
// Reads the vectors of live rows by their numbers.
// Layer: search. Threads: one.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "storage/search/field.h"

namespace braid::search {

class VectorReader {
 public:
  VectorReader(const table::NumberedRows& rows, Field field)
      : rows_(rows), field_(std::move(field)) {}

  /// Empty if the row has none that the field accepts. It is valid until the next call.
  Result<std::span<const float>> read(RowNumber row);
  /// Whether the row has one of the field's labels, but no vector.
  Result<bool> lacks_only_vector(RowNumber row);
  /// The length of the first vector that read() finds in a live row; 0 if there is none.
  Result<std::size_t> first_length(const MayGoOn& may_go_on);

 private:
  /// Requires: a fragment has the row.
  Status move_to(RowNumber row);

  const table::NumberedRows& rows_;
  Field field_;
  const table::RowBlock* block_ = nullptr;
  /// Of `block_`, unless the field has vectors of any length.
  const columnar::arrow::Array* column_ = nullptr;
  std::vector<float> buffer_;
};

}  // namespace braid::search
