// SPDX-License-Identifier: Apache-2.0
// Looks up rows of one table in ascending order of id. The first lookups are point lookups. After
// that it is a merge join with the table's files and unflushed rows.
// Threads: one.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "storage/table/row_cursor.h"
#include "txn/merge/merge_input.h"

namespace braid::merge {

class OrderedLookup {
 public:
  /// Both outlive this. Rows are converted to `type`; the image need not have its table.
  /// Requires: the image has no row rules.
  /// With `is_brief`, it reads rows as table::brief_row() does.
  OrderedLookup(const table::Image& image, const schema::RecordType& type, bool is_brief = false)
      : image_(image),
        type_(type),
        stored_type_(table::type_of(image.schema(), type.id)),
        is_brief_(is_brief && stored_type_ == &type) {}

  /// Requires: `id` is above that of the previous call.
  Status seek(const std::string& id);
  bool exists() const { return found_.has_value(); }
  /// 0 if the row does not exist. In any two images, equal stamps mean the same version of a row.
  Position stamp() const { return found_ ? found_->stamp : Position{}; }
  Result<MaybeRow> row() const;

 private:
  const table::Image& image_;
  const schema::RecordType& type_;
  const schema::RecordType* stored_type_;
  bool is_brief_;
  std::size_t lookups_ = 0;
  std::unique_ptr<table::TableParts> parts_;
  std::optional<table::RowCursor> cursor_;
  std::string id_;
  std::optional<table::RowPointer> found_;
};

}  // namespace braid::merge
