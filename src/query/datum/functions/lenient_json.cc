// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/lenient_json.h"

#include <cstddef>

#include <fmt/format.h>
#include <utf8proc.h>

namespace braid::functions {
namespace {

bool is_any_of(char letter, std::string_view letters) {
  return letters.find(letter) != std::string_view::npos;
}

/// The size of the comment that `text` begins with. 0 if there is none, or if it has no end.
std::size_t json_comment_bytes(std::string_view text) {
  if (text.starts_with("//")) return std::min(text.find_first_of("\r\n"), text.size());
  if (!text.starts_with("/*")) return 0;
  const std::size_t end = text.find("*/", 2);
  return end == std::string_view::npos ? 0 : end + 2;
}

bool starts_with_json_colon(std::string_view text) {
  while (!text.empty()) {
    const std::size_t blank = is_any_of(text[0], " \t\r\n") ? 1 : json_comment_bytes(text);
    if (blank == 0) break;
    text.remove_prefix(blank);
  }
  return text.starts_with(':');
}

/// The characters of Java's identifiers, and five more.
bool is_in_json_word(utf8proc_int32_t point) {
  switch (utf8proc_category(point)) {
    case UTF8PROC_CATEGORY_LU:
    case UTF8PROC_CATEGORY_LL:
    case UTF8PROC_CATEGORY_LT:
    case UTF8PROC_CATEGORY_LM:
    case UTF8PROC_CATEGORY_LO:
    case UTF8PROC_CATEGORY_MN:
    case UTF8PROC_CATEGORY_MC:
    case UTF8PROC_CATEGORY_ND:
    case UTF8PROC_CATEGORY_NL:
    case UTF8PROC_CATEGORY_PC:
    case UTF8PROC_CATEGORY_SC:
    case UTF8PROC_CATEGORY_CF: return true;
    default: return point == '@' || point == '#' || point == '*' || point == '+' || point == '-';
  }
}

/// The name, keyword or part of a number that `text` begins with. It may be empty.
std::string_view first_json_word(std::string_view text) {
  std::string_view rest = text;
  while (!rest.empty()) {
    utf8proc_int32_t point = 0;
    const utf8proc_ssize_t bytes = utf8proc_iterate(
        reinterpret_cast<const utf8proc_uint8_t*>(rest.data()), std::ssize(rest), &point);
    if (bytes <= 0 || !is_in_json_word(point)) break;
    rest.remove_prefix(static_cast<std::size_t>(bytes));
  }
  return text.substr(0, text.size() - rest.size());
}

void append_json_word(std::string_view word, bool is_name, std::string& out) {
  if (is_name) {
    out.append(1, '"').append(word).append(1, '"');
  } else if (word == "INF" || word == "+INF" || word == "+Infinity") {
    out += "Infinity";
  } else {
    out += word == "-INF" ? "-Infinity" : word;
  }
}

/// `letter` follows a backslash. It may be the first byte of a character.
void append_json_escape(char letter, std::string& out) {
  const auto byte = static_cast<unsigned char>(letter);
  if (is_any_of(letter, "\"\\/bfnrtu")) {
    out.append(1, '\\').append(1, letter);
  } else if (byte < 0x80U) {
    out += fmt::format("\\u{:04x}", byte);
  } else {
    out += letter;
  }
}

/// Rewrites the string that `text` begins with, and returns its size in `text`.
std::size_t rewrite_json_string(std::string_view text, std::string& out) {
  out += '"';
  for (std::size_t at = 1; at < text.size(); ++at) {
    if (text[at] == text[0]) {
      out += '"';
      return at + 1;
    }
    if (text[at] == '\\' && at + 1 < text.size()) {
      append_json_escape(text[++at], out);
      continue;
    }
    if (text[at] == '"') out += '\\';
    out += text[at];
  }
  return text.size();
}

}  // namespace

std::string rewrite_lenient_json(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    std::size_t used = 1;
    if (text[0] == '"' || text[0] == '\'') {
      used = rewrite_json_string(text, out);
    } else if (text[0] == '/') {
      used = json_comment_bytes(text);
      if (used == 0) return out += '/';  // a reader fails here
      out += ' ';
    } else if (const std::string_view word = first_json_word(text); !word.empty()) {
      used = word.size();
      append_json_word(word, starts_with_json_colon(text.substr(used)), out);
    } else {
      out += text[0];
    }
    text.remove_prefix(used);
  }
  return out;
}

}  // namespace braid::functions
