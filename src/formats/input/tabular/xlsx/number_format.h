// SPDX-License-Identifier: Apache-2.0
// A workbook stores dates, times and codes as numbers. Only their format tells them apart.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/value.h"

namespace braid::tabular::xlsx {

struct NumberFormat {
  enum class Kind : std::uint8_t { kNumber, kDate, kDateTime, kTime, kDuration, kPadded };
  Kind kind = Kind::kNumber;
  /// Of kPadded: the text to show, with a zero byte for each digit.
  std::string pattern = {};
  /// The currency that a number is shown in, or kPercentUnit, as WrittenAmount::unit. May be empty.
  std::string unit = {};
};

NumberFormat built_in_format(std::uint32_t id);
/// `code` is as in "yyyy-mm-dd" or "00000".
NumberFormat parse_number_format(std::string_view code);

/// Returns null if the text is not a number, or if there is no such date.
Value formatted_value(std::string_view number, const NumberFormat& format, bool is_1904);

}  // namespace braid::tabular::xlsx
