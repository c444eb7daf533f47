// SPDX-License-Identifier: Apache-2.0
// Reads the texts and vectors of a field. A row has none if it lacks the field's labels,
// or if its value is of another kind. Layer: search. Threads: pure functions.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "storage/search/field.h"

namespace braid::search {

/// Views of a string, or of the strings in a list.
using Texts = std::vector<std::string_view>;

/// Whether a named index accepts the vector: it is finite, and not zero for the cosine. Scales it
/// if the cosine would otherwise overflow.
bool prepare_vector(Metric metric, std::span<float> vector);
/// Infinity beyond the range of F32.
float narrowed(double number);

/// Null if the row lacks the field's labels or its property.
const Value* field_value(const table::RowImage& row, const Field& field);
void read_texts(const table::RowImage& row, const Field& field, Texts& out);
/// Empty for null, and unless the field accepts it. It points into the row or into `buffer`.
std::span<const float> read_vector(const table::RowImage& row, const Field& field,
                                   std::vector<float>& buffer);

/// The same for the rows of one batch of a fragment. An object is for one thread.
class BlockValues {
 public:
  static Result<BlockValues> of(const table::RowBlock& block, const Field& field);

  Status read_texts(std::size_t row, Texts& out) const;
  Result<std::span<const float>> read_vector(std::size_t row, std::vector<float>& buffer) const;
  bool has_label(std::size_t row) const;

 private:
  BlockValues(const table::RowBlock& block, const Field& field) : block_(&block), field_(&field) {}
  /// Null if the row has no value. A batch without one of the labels is never read.
  Result<const columnar::arrow::Array*> column_with(std::size_t row) const;
  /// The same for a property of a schemaless row.
  Result<columnar::DocumentView> member_of(std::size_t row) const;

  const table::RowBlock* block_;
  const Field* field_;
  const columnar::arrow::Array* labels_ = nullptr;
  mutable const columnar::arrow::Array* values_ = nullptr;
};

}  // namespace braid::search
