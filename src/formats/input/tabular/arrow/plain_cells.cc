// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/plain_cells.h"

#include <simdjson.h>

#include "base/util/utf8.h"

namespace braid::tabular::arrow {

PlainCells::PlainCells(const Field& field, const ArrayView& array, std::uint64_t begin,
                       std::uint64_t end)
    : is_wide_(field.width == 8), validity_(array.validity), items_(array.items) {
  if (end > array.length || (!validity_.empty() && end > validity_.size() * 8)) return;
  if (field.kind == Kind::kSigned || field.kind == Kind::kFloat) {
    if (is_wide_ && end <= items_.size() / field.width) kind_ = field.kind;
  } else if (field.kind == Kind::kString && field.layout == Layout::kOffsets) {
    text_ = array.data[0];
    if (end < items_.size() / field.width && check_strings(begin, end)) kind_ = field.kind;
  }
}

table::CellColumn PlainCells::copy(std::uint64_t begin, std::uint64_t end) const {
  table::CellColumn cells;
  cells.reserve(end - begin);
  for (std::uint64_t row = begin; row < end; ++row) {
    if (is_null(row)) {
      cells.add_null();
    } else if (kind_ == Kind::kString) {
      cells.add_text(text_at(row));
    } else if (kind_ == Kind::kFloat) {
      cells.add_float(item_at<double>(row));
    } else {
      cells.add_integer(table::CellKind::kInt64, item_at<std::int64_t>(row));
    }
  }
  return cells;
}

bool PlainCells::check_strings(std::uint64_t begin, std::uint64_t end) {
  const std::uint64_t first = offset_at(begin);
  const std::uint64_t last = offset_at(end);
  if (first >= last || last > text_.size()) return false;
  for (std::uint64_t row = begin; row < end; ++row) {
    const std::uint64_t from = offset_at(row);
    const std::uint64_t to = offset_at(row + 1);
    if (to < from || to > last) return false;
    // Valid text is valid in parts unless one begins inside a character.
    if (from < to && !base::starts_character(text_[from])) return false;
    bytes_max_ = std::max(bytes_max_, to - from);
  }
  return simdjson::validate_utf8(text_.substr(first, last - first));
}

}  // namespace braid::tabular::arrow
