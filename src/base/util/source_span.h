// SPDX-License-Identifier: Apache-2.0
// Counts the lines and columns of a text. A column is a code point.
// Layer: util. Threads: pure functions and values.
#pragma once

#include <string>
#include <string_view>
#include <utility>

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

/// From the start of `first` to the end of `last`.
constexpr SourceSpan joined(SourceSpan first, const SourceSpan& last) {
  first.length = last.byte + last.length - first.byte;
  return first;
}

/// The base of a lexer: a place in a text that outlives it.
class SourceCursor {
 protected:
  explicit SourceCursor(std::string_view text, SourceSpan start = {}) : text_(text), here_(start) {}

  bool at_end() const { return here_.byte >= text_.size(); }
  std::string_view rest() const { return text_.substr(here_.byte); }
  /// A zero byte beyond the end.
  char at(std::size_t ahead) const { return ahead < rest().size() ? rest()[ahead] : '\0'; }
  void skip(std::size_t bytes) { here_ = place_after(text_, bytes, here_); }
  void skip_bytes(bool (*matches)(char)) {
    while (!at_end() && matches(at(0))) skip(1);
  }
  SourceSpan from(const SourceSpan& start) const {
    return {start.line, start.column, start.byte, here_.byte - start.byte};
  }
  std::string_view text_from(const SourceSpan& start) const {
    return text_.substr(start.byte, here_.byte - start.byte);
  }
  /// A parse_error over the text from `start` to here.
  Error fault(const SourceSpan& start, std::string message) const {
    return Error(ErrorCode::parse_error, std::move(message)).at(from(start));
  }

  std::string_view text_;
  SourceSpan here_;
};

}  // namespace braid::base
