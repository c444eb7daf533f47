// SPDX-License-Identifier: Apache-2.0
// The size and single elements of a list property, read without decoding the list.
// Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

/// A committed list, or null. It is valid until the statement ends.
class StoredList {
 public:
  /// One for each node or edge. None if one of them has another value, one that the statement has
  /// changed, or packed floats, which a datum reads in place.
  static Result<std::vector<StoredList>> of(std::span<const Element> owners, std::string_view name,
                                            GraphView& graph);

  Result<Datum> size(datum::Budget& budget) const;
  /// As `list[index]`.
  Result<Datum> at(const Datum& index, const ReadContext& context) const;

 private:
  /// False if the property is neither a list nor null.
  Result<bool> locate(const StoredRow& row, const schema::RecordType& type, std::string_view name);
  bool is_null() const { return value_ == nullptr && elements_ == nullptr && document_.empty(); }

  // An unflushed row has a value, a typed row in a fragment a range, and other rows a document.
  const Value* value_ = nullptr;
  const columnar::arrow::Array* elements_ = nullptr;
  columnar::arrow::ListRange range_;
  columnar::ScalarKind kind_ = columnar::ScalarKind::i64;
  std::string_view document_;
};

}  // namespace braid::runtime
