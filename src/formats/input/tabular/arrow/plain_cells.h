// SPDX-License-Identifier: Apache-2.0
// The fast path of CellDecoder, for the usual columns of a data frame. It checks the buffers once
// for a range of rows.
// Layer: input.
// Threads: immutable.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>

#include "formats/input/tabular/arrow/array_view.h"
#include "formats/input/tabular/table_source.h"

namespace braid::tabular::arrow {

class PlainCells {
 public:
  PlainCells() = default;
  /// It is usable if the rows from `begin` to `end` are intact 64-bit numbers or valid strings.
  PlainCells(const Field& field, const ArrayView& array, std::uint64_t begin, std::uint64_t end);

  bool is_usable() const { return kind_ != Kind::kUnsupported; }
  /// Of the longest string.
  std::uint64_t bytes_max() const { return bytes_max_; }

  /// Requires: it is usable, and the row is in its range.
  void read(std::uint64_t row, Cell& cell) const {
    cell.text = {};
    if (is_null(row)) {
      cell.kind = Cell::Kind::kNull;
    } else if (kind_ == Kind::kString) {
      cell.kind = Cell::Kind::kString;
      cell.text = text_at(row);
    } else {
      cell.kind = Cell::Kind::kValue;
      if (kind_ == Kind::kFloat) {
        cell.value = item_at<double>(row);
      } else {
        cell.value = item_at<std::int64_t>(row);
      }
    }
  }
  /// The same for a range of rows.
  table::CellColumn copy(std::uint64_t begin, std::uint64_t end) const;

 private:
  bool is_null(std::uint64_t row) const {
    return !validity_.empty() &&
           (static_cast<std::uint8_t>(validity_[row / 8]) & (1U << (row % 8))) == 0;
  }
  std::string_view text_at(std::uint64_t row) const {
    const std::uint64_t begin = std::min(offset_at(row), text_.size());
    return text_.substr(begin, offset_at(row + 1) - begin);
  }
  template <class T>
  T item_at(std::uint64_t row) const {
    T item = 0;
    std::memcpy(&item, &items_[row * sizeof(T)], sizeof(T));
    return item;
  }
  std::uint64_t offset_at(std::uint64_t row) const {
    return is_wide_ ? item_at<std::uint64_t>(row) : item_at<std::uint32_t>(row);
  }
  bool check_strings(std::uint64_t begin, std::uint64_t end);

  Kind kind_ = Kind::kUnsupported;
  bool is_wide_ = false;
  std::string_view validity_;
  std::string_view items_;
  std::string_view text_;
  std::uint64_t bytes_max_ = 0;
};

}  // namespace braid::tabular::arrow
