// SPDX-License-Identifier: Apache-2.0
// Counts the lines and columns of a text. A column is a code point.
// Layer: util. Threads: pure; any thread.
#pragma once

#include "base/util/line_ends.h"
#include "base/util/utf8.h"

namespace braid::base {

/// Returns the place that is `bytes` after `place`, or the end of the text.
constexpr SourceSpan place_after(std::string_view text, std::size_t bytes, SourceSpan place = {}) {
  for (; bytes > 0 && place.byte < text.size(); --bytes, ++place.byte) {
    if (ends_line(text, place.byte)) {
      ++place.line;
      place.column = 1;
    } else if (starts_character(text[place.byte])) {
      ++place.column;
    }
  }
  return place;
}

}  // namespace braid::base
