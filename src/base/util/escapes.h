// SPDX-License-Identifier: Apache-2.0
// The backslash escapes of strings, as JSON and the query languages write them.
// Layer: util. Threads: pure; any thread.
#pragma once

#include <string_view>

#include "base/util/ascii.h"
#include "base/util/utf8.h"

namespace braid::base {

inline constexpr std::string_view kJsonEscapes = "\"\\/bfnrtu";

/// Decodes the escape at the start of `text`; the size is 0 if there is no valid one. `letters` has
/// the characters that may follow the backslash. `x`, `u` and `U` take 2, 4 and 8 hexadecimal
/// digits, and a surrogate needs its partner.
inline CodePoint decode_escape(std::string_view text, std::string_view letters = kJsonEscapes) {
  constexpr auto kNone = std::string_view::npos;
  if (text.size() < 2 || text[0] != '\\' || letters.find(text[1]) == kNone) return {};
  const std::size_t width = std::string_view("xuU").find(text[1]);
  if (width == kNone) {
    const std::size_t control = std::string_view("bfnrt").find(text[1]);
    return {static_cast<char32_t>(control == kNone ? text[1] : "\b\f\n\r\t"[control]), 2};
  }
  std::size_t size = 0;
  const auto take = [&](std::size_t digits) {
    size += 2 + digits;
    if (text.size() < size) return ~0U;
    return parse_number<std::uint32_t>(text.substr(size - digits, digits), 16).value_or(~0U);
  };
  std::uint32_t point = take(std::size_t{2} << width);
  if (point >> 10U == 0xD800U >> 10U && text.substr(size).starts_with("\\u")) {
    if (const std::uint32_t low = take(4); low >> 10U == 0xDC00U >> 10U)
      point = 0x10000U + ((point & 0x3FFU) << 10U) + (low & 0x3FFU);
  }
  const bool is_valid = point <= 0x10FFFFU && point >> 11U != 0xD800U >> 11U;
  return is_valid ? CodePoint{point, size} : CodePoint();
}

}  // namespace braid::base
