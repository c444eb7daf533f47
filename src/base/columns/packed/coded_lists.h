// SPDX-License-Identifier: Apache-2.0
// A column of lists of strings, of which few are distinct, such as the labels of nodes. The header
// has each list once, and the body its number for each row (docs/formats/packed.md).
// Errors: `corrupt`. Layer: columns. Threads: any.
#pragma once

#include <optional>

#include "base/columns/packed/nested_column.h"

namespace braid::columnar::packed {

/// Whether two rows of a builder's array of lists of strings are equal.
bool is_same_list(const arrow::Array& lists, std::size_t left, std::size_t right);

/// As encode_column(), which it calls if too many lists are distinct. Requires: lists of strings.
Result<std::string> encode_lists(const arrow::ArrayPointer& array);

class CodedLists final : public NestedColumn {
 public:
  /// `header` stands behind the part that all columns have.
  static Result<std::unique_ptr<const CodedLists>> open(base::ByteReader& header,
                                                        const Column& outer,
                                                        const arrow::Buffer& body,
                                                        Column::LoadPage load);
  /// For open().
  CodedLists(arrow::ArrayPointer entries, const arrow::Buffer& codes, std::size_t rows,
             Column::LoadPage load)
      : NestedColumn(std::move(load)),
        entries_(std::move(entries)),
        codes_(codes, arrow::TypeId::u32, rows) {}

  /// The distinct lists.
  const arrow::Array& entries() const { return *entries_; }
  /// The position of a row's list in entries(). Requires: the row is not null.
  Result<std::size_t> entry_of(std::size_t row) const;
  /// A copy of that number for all rows, as u32. It is not checked against entries().
  Result<arrow::ArrayPointer> codes() const;

  Result<arrow::ArrayPointer> assemble(const Column& outer) const override;
  Status check() const override;
  Status check(std::size_t row) const override;

 private:
  const arrow::ArrayPointer entries_;
  const InnerColumn codes_;
};

}  // namespace braid::columnar::packed
