// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/written_list.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>

#include "base/util/ascii.h"
#include "base/util/utf8.h"

namespace braid::tabular {
namespace {

/// Reads what follows a backslash.
bool take_list_escape(std::string_view& text, std::string& out) {
  if (text.empty()) return false;
  const char letter = text.front();
  text.remove_prefix(1);
  if (const std::size_t at = std::string_view("bfnrt\\'\"").find(letter);
      at != std::string_view::npos) {
    out += "\b\f\n\r\t\\'\""[at];
    return true;
  }
  const std::size_t width = std::string_view("xuU").find(letter);
  if (width == std::string_view::npos) return false;
  const std::size_t digits = std::size_t{2} << width;
  std::uint32_t point = 0;
  const std::string_view hex = text.substr(0, digits);
  if (hex.size() < digits ||
      std::from_chars(hex.data(), hex.data() + hex.size(), point, 16).ptr != hex.data() + digits)
    return false;
  if (point > 0x10FFFF || (point >= 0xD800 && point < 0xE000)) return false;
  base::append_utf8(out, point);
  text.remove_prefix(digits);
  return true;
}

}  // namespace

bool take_quoted_element(std::string_view& text, std::string& out) {
  const char quote = text.front();
  text.remove_prefix(1);
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == quote) return true;
    if (c != '\\') {
      out += c;
    } else if (!take_list_escape(text, out)) {
      return false;
    }
  }
  return false;
}

bool is_bracketed_list(std::string_view text) {
  return (text.starts_with('[') && text.ends_with(']')) ||
         (text.starts_with('{') && text.ends_with('}'));
}

bool split_bracketed_list(std::string_view text, bool has_numbers,
                          const std::function<bool(std::string_view, bool)>& visit) {
  text = text.substr(1, text.size() - 2);
  const bool is_spaced = has_numbers && text.find(',') == std::string_view::npos;
  const auto skip_space = [&text] {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  };
  for (skip_space(); !text.empty(); skip_space()) {
    if (text.front() == '"' || text.front() == '\'') {
      std::string element;
      if (!take_quoted_element(text, element) || text.find_first_not_of(", \t\r\n") == 0 ||
          !visit(element, true))
        return false;
    } else {
      const std::string_view element =
          text.substr(0, text.find_first_of(is_spaced ? " \t\r\n" : ","));
      if (element.empty() || element.find_first_of("[]{}") != std::string_view::npos ||
          element == "..." || element.starts_with("... '") || element.starts_with("...\n"))
        return false;
      if (!visit(base::trim_blanks(element), false)) return false;
      text.remove_prefix(element.size());
    }
    skip_space();
    if (text.starts_with(',')) text.remove_prefix(1);
  }
  return true;
}

}  // namespace braid::tabular
