// SPDX-License-Identifier: Apache-2.0
#include "storage/search/vector_reader.h"

#include "storage/search/field_values.h"
#include "storage/table/schemaless_row.h"

namespace braid::search {

Status VectorReader::move_to(RowNumber row) {
  if (block_ != nullptr && row - block_->first < block_->rows) return Unit{};
  const table::RowBlock& block = rows_.base()->block_of(row);
  if (!field_.has_any_length) {
    BRAID_ASSIGN(column_, column_of(block, field_));
  }
  block_ = &block;
  return Unit{};
}

Result<std::span<const float>> VectorReader::read(RowNumber row) {
  if (!rows_.is_plain() && rows_.delta(row) != nullptr) {
    BRAID_ASSIGN(const table::RowImage* const image, rows_.whole_delta(row));
    return read_vector(*image, field_, buffer_);
  }
  BRAID_TRY(move_to(row));
  if (field_.has_any_length) {
    BRAID_ASSIGN(const BlockValues values, BlockValues::of(*block_, field_));
    return values.read_vector(row - block_->first, buffer_);
  }
  const float* const vector = vector_at(column_, row - block_->first, field_);
  return std::span(vector, vector == nullptr ? 0 : field_.dimensions);
}

Result<bool> VectorReader::lacks_only_vector(RowNumber row) {
  if (!field_.labels.empty() && (rows_.is_plain() || rows_.delta(row) == nullptr)) {
    BRAID_TRY(move_to(row));
    BRAID_ASSIGN(const BlockValues values, BlockValues::of(*block_, field_));
    if (!values.has_label(row - block_->first)) return false;
  } else if (!field_.labels.empty() &&
             !table::has_label_or_type(*rows_.delta(row), field_.labels)) {
    return false;
  }
  BRAID_ASSIGN(const std::span<const float> vector, read(row));
  return vector.empty();
}

Result<std::size_t> VectorReader::first_length(const MayGoOn& may_go_on) {
  for (RowNumber row = 0; row < rows_.end(); ++row) {
    if (row % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    if (!rows_.is_live(row)) continue;
    BRAID_ASSIGN(const std::span<const float> vector, read(row));
    if (!vector.empty()) return vector.size();
  }
  return std::size_t{0};
}

}  // namespace braid::search
