// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/statement_text.h"

#include <algorithm>
#include <array>

#include "base/util/ascii.h"
#include "base/util/line_ends.h"
#include "base/util/source_span.h"
#include "base/util/utf8.h"
#include "query/lang/sql/protocol.h"

namespace braid::sql {
namespace {

/// A word, string, quoted name or comment; otherwise one byte.
std::string_view first_token(std::string_view text) {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyz_ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  const auto through = [&](std::string_view end) {
    return text.substr(0, std::min(text.find(end, end.size()), text.size()) + end.size());
  };
  if (text.starts_with("--")) return text.substr(0, base::find_line_end(text));
  if (text.starts_with("/*")) return through("*/");
  if (text.starts_with("$$")) return through("$$");
  if (text.starts_with('\'') || text.starts_with('"')) return through(text.substr(0, 1));
  return text.substr(0, std::max<std::size_t>(text.find_first_not_of(kLetters), 1));
}

}  // namespace

Result<bool> is_write(std::string_view text) {
  if (text.size() > kTextBytesMax) {
    return Error(ErrorCode::resource_limit, "the SQL statement is too long; split it")
        .with("resource", "query_bytes")
        .with("limit", kTextBytesMax);
  }
  if (const std::size_t bad = std::min(base::utf8_end(text), text.find('\0')); bad != text.size()) {
    return Error(ErrorCode::parse_error, "a SQL statement must be UTF-8 without zero bytes")
        .at(span_at(text, bad));
  }
  for (int depth = 0; !text.empty();) {
    const std::string_view token = first_token(text);
    text.remove_prefix(token.size());
    if (token == "(") ++depth;
    if (token == ")") --depth;
    if (depth != 0) continue;
    for (const char* const word : {"select", "from", "values", "explain", "describe", "show"}) {
      if (base::same_name(token, word)) return false;
    }
    for (const char* const word :
         {"insert", "update", "delete", "truncate", "create", "alter", "drop"}) {
      if (base::same_name(token, word)) return true;
    }
  }
  return false;
}

std::set<std::string> possible_tables(std::string_view text) {
  constexpr std::string_view kBeforeTable[] = {"from",    "join",      "describe", "desc",
                                               "show",    "summarize", "table",    "pivot",
                                               "unpivot", "main",      "memory"};
  const auto is_letter = [](char c) {
    return base::is_word_byte(c) || c == '$' || !base::is_ascii_byte(c);
  };
  std::set<std::string> names;
  for (bool is_due = false, has_from = false; !text.empty();) {
    std::size_t size = first_token(text).size();
    const bool is_quoted = text[0] == '"';
    while (size < text.size() &&
           (is_quoted ? text[size] == '"'
                      : std::ranges::all_of(std::array{text[0], text[size]}, is_letter)))
      size += first_token(text.substr(size)).size();
    std::string token(text.substr(0, size));
    text.remove_prefix(size);
    if (token.find_first_of(" \t\r\n\f(.") == 0 || token.starts_with("--") ||
        token.starts_with("/*"))
      continue;
    if (is_quoted) token = token.substr(1, size - 2);
    for (auto at = token.find('"'); at != std::string::npos; at = token.find('"', at + 1))
      token.erase(at, 1);
    if (is_due) names.insert(token);
    has_from = has_from || base::same_name(token, "from");
    is_due = (has_from && token == ",") || std::ranges::any_of(kBeforeTable, [&](auto word) {
               return base::same_name(token, word);
             });
  }
  return names;
}

SourceSpan span_at(std::string_view text, std::size_t byte) {
  SourceSpan span = base::place_after(text, byte);
  span.length = first_token(text.substr(span.byte)).size();
  return span;
}

}  // namespace braid::sql
