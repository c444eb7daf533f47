// SPDX-License-Identifier: Apache-2.0
// Reads the texts and vectors of a field. A row has none if it lacks the labels of a named index,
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

void read_texts(const table::RowImage& row, const Field& field, Texts& out);
/// Empty for null, and unless a named index accepts it. It points into the row or into `buffer`.
std::span<const float> read_vector(const table::RowImage& row, const Field& field,
                                   std::vector<float>& buffer);

/// The same for the rows of one batch of a fragment.
class BlockValues {
 public:
  static Result<BlockValues> of(const table::RowBlock& block, const Field& field);

  Status read_texts(std::size_t row, Texts& out) const;
  Result<std::span<const float>> read_vector(std::size_t row, std::vector<float>& buffer) const;

 private:
  explicit BlockValues(const Field& field) : field_(&field) {}
  bool has_value(std::size_t row) const;

  const Field* field_;
  /// Null if no row has a value.
  const columnar::arrow::Array* values_ = nullptr;
  /// In a schemaless table, whether each row has one of the labels.
  std::vector<bool> is_labelled_;
};

}  // namespace braid::search
