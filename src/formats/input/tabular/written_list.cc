// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/written_list.h"

#include <algorithm>
#include <string>

#include "base/util/ascii.h"
#include "base/util/escapes.h"
#include "base/util/utf8.h"

namespace braid::tabular {

bool take_quoted_element(std::string_view& text, std::string& out) {
  const char quote = text.front();
  text.remove_prefix(1);
  while (!text.empty()) {
    const char c = text.front();
    const base::CodePoint escape = base::decode_escape(text, "bfnrt\\'\"xuU");
    text.remove_prefix(escape.size == 0 ? 1 : escape.size);
    if (c == quote) return true;
    if (c != '\\') {
      out += c;
      continue;
    }
    if (escape.size == 0) return false;
    base::append_utf8(out, escape.value);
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
