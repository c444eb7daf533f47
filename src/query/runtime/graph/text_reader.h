// SPDX-License-Identifier: Apache-2.0
// Array::bytes(), with the layout looked up once.
// Layer: runtime. Threads: values.
#pragma once

#include <cstdint>
#include <string_view>

#include "base/columns/arrow/array.h"

namespace braid::runtime {

class TextReader {
 public:
  TextReader() = default;
  explicit TextReader(const columnar::arrow::Array& array) {
    const bool is_coded = array.type().id() == columnar::arrow::TypeId::dictionary;
    if (is_coded) codes_ = array.values<std::uint16_t>().data();
    const columnar::arrow::Array& texts = is_coded ? array.child() : array;
    offsets_ = texts.parts().offsets.as<std::int32_t>() + texts.first_row();
    count_ = texts.length();
    bytes_ = texts.parts().values.bytes();
  }
  static bool can_read(const columnar::arrow::Array& array) {
    using enum columnar::arrow::TypeId;
    const bool is_coded = array.type().id() == dictionary && array.type().index() == u16;
    const auto id = (is_coded ? array.child() : array).type().id();
    return id == utf8 || id == binary;
  }

  /// Empty if the array is damaged.
  std::string_view operator[](std::size_t row) const {
    if (codes_ != nullptr) row = codes_[row];
    if (row >= count_) return {};
    const auto begin = static_cast<std::uint32_t>(offsets_[row]);
    const auto end = static_cast<std::uint32_t>(offsets_[row + 1]);
    if (begin > end || end > bytes_.size()) return {};
    return {bytes_.data() + begin, end - begin};
  }

 private:
  const std::uint16_t* codes_ = nullptr;
  const std::int32_t* offsets_ = nullptr;
  std::size_t count_ = 0;
  std::string_view bytes_;
};

}  // namespace braid::runtime
