// SPDX-License-Identifier: Apache-2.0
// Reads the properties of a committed row as datums, in place where possible.
// Layer: runtime. Threads: pure functions.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/value/document.h"
#include "query/datum/budget.h"
#include "query/datum/convert.h"
#include "query/runtime/graph/element.h"
#include "storage/table/row_numbers.h"

namespace braid::runtime {

/// Either a decoded row, or a position in a batch of a fragment. The texts of the datums that it
/// returns point into that row or fragment.
struct StoredRow {
  const table::RowImage* image = nullptr;
  const table::RowBlock* block = nullptr;
  std::size_t offset = 0;

  /// Null if the row does not have the property. With a budget, a list or document that would not
  /// fit is refused before it is decoded.
  Result<Datum> property(const schema::RecordType& type, std::string_view name, datum::F32As f32_as,
                         const datum::Budget* budget = nullptr) const;
  /// For a typed row.
  Result<Datum> property_at(const schema::RecordType& type, std::size_t position,
                            datum::F32As f32_as, const datum::Budget* budget = nullptr) const;
  /// Those that are not null.
  Result<datum::Datum::Map> properties(const schema::RecordType& type, datum::F32As f32_as,
                                       const datum::Budget* budget = nullptr) const;
  /// Appends the labels of a schemaless node, or the type of a schemaless edge.
  Status labels(std::vector<std::string_view>& out) const;
  /// Of a schemaless row in a fragment.
  Result<columnar::DocumentView> member(std::string_view name) const {
    return block->source->member({block->batch, offset}, name);
  }
  Result<std::string_view> end_id(bool is_source) const;
};

// These convert one stored value. The texts of the result point into it.
Result<Datum> view_of(const Value& value, datum::F32As f32_as);
Result<Datum> view_of_document(const columnar::DocumentView& view, const datum::Budget* budget);
/// False for what must be decoded: containers, blobs and most temporal types.
bool view_scalar_document(const columnar::DocumentView& view, Datum& out);
/// Requires: `kind` is neither json nor blob.
Result<Datum> view_of_scalar(const columnar::arrow::Array& array, columnar::ScalarKind kind,
                             std::size_t row, datum::F32As f32_as);

/// Whether it is a list or vector whose elements view_of_scalar() can read, and their kind.
bool is_plain_list(const columnar::PropertyType& type);
columnar::ScalarKind element_kind(const columnar::PropertyType& type);

}  // namespace braid::runtime
