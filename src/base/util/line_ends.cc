// SPDX-License-Identifier: Apache-2.0
#include "base/util/line_ends.h"

#include <algorithm>
#include <optional>
#include <string>

#include "base/util/utf8.h"

namespace braid::base {
namespace {

/// Empty for a character that is not a line separator.
std::string_view separator_name(char32_t character) {
  switch (character) {
    case 0x0B: return "U+000B (vertical tab)";
    case 0x0C: return "U+000C (form feed)";
    case 0x85: return "U+0085 (next line)";
    case 0x2028: return "U+2028 (line separator)";
    case 0x2029: return "U+2029 (paragraph separator)";
    default: return {};
  }
}

}  // namespace

std::size_t find_line_end(std::string_view text, std::size_t from) {
  // Two memchr calls on a bounded block are faster than one bytewise search for both characters.
  constexpr std::size_t kBlockBytes = 512;
  for (; from < text.size(); from += kBlockBytes) {
    const std::string_view block = text.substr(from, kBlockBytes);
    const std::size_t feed = block.find('\n');
    const std::size_t end = std::min(feed, block.substr(0, feed).find('\r'));
    if (end != std::string_view::npos) return from + end;
  }
  return std::string_view::npos;
}

std::size_t count_line_ends(std::string_view text) {
  std::size_t count = 0;
  for (std::size_t at = find_line_end(text); at != std::string_view::npos;
       at = find_line_end(text, at + 1)) {
    if (ends_line(text, at)) ++count;
  }
  return count;
}

Status check_line_comment(std::string_view text, SourceSpan start) {
  std::optional<SourceSpan> separator;
  for (SourceSpan here = start; here.byte < text.size() && !is_line_end(text[here.byte]);
       here.byte += here.length, ++here.column) {
    const CodePoint point = decode_utf8(text.substr(here.byte));
    if (point.size == 0) break;  // the lexer reports invalid UTF-8
    here.length = point.size;
    if (!separator_name(point.value).empty()) {
      if (!separator) separator = here;
    } else if (separator && point.value != U' ' && point.value != U'\t') {
      const std::string name(separator_name(decode_utf8(text.substr(separator->byte)).value));
      return Error(ErrorCode::parse_error,
                   "this comment contains " + name + ", which only some editors show as a line end")
          .with("remedy", "replace it with a line feed to end the comment, or with a space")
          .at(*separator);
    }
  }
  return Unit{};
}

}  // namespace braid::base
