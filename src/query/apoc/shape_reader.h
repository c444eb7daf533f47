// SPDX-License-Identifier: Apache-2.0
// Tells which rows have the same labels or edge type, property names and types of values, without
// reading them (storage/index/row_shapes.h).
// Layer: apoc. Threads: one.
#pragma once

#include "query/apoc/routine.h"
#include "storage/index/row_shapes.h"

namespace braid::apoc {

class ShapeReader {
 public:
  /// Of a row that must be read.
  static constexpr std::uint32_t kUnknown = UINT32_MAX;

  /// Numbers the table, and adds it to the read set. Without `with_properties`, only the labels or
  /// type need be the same.
  static Result<ShapeReader> open(Routine& call, runtime::TableReader& table, bool with_properties);

  std::uint32_t count() const { return shapes_.count; }
  /// The rows of one shape are in one fragment, so their ids ascend with their numbers.
  std::uint32_t shape_of(Element element) const {
    if (shapes_.count == 0 || changes_->find(element) != nullptr) return kUnknown;
    const table::RowNumber row = table_->number_of(element);
    return table_->shared_rows()->delta(row) != nullptr ? kUnknown : shapes_.of_rows[row];
  }

 private:
  const runtime::Changes* changes_ = nullptr;
  const runtime::TableReader* table_ = nullptr;
  index::RowShapes shapes_;
};

}  // namespace braid::apoc
