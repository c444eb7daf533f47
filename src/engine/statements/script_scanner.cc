// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/script_scanner.h"

#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/line_ends.h"
#include "base/util/source_span.h"
#include "base/util/utf8.h"
#include "query/lang/cypher/lexer.h"
#include "query/lang/gq/lexer.h"

namespace braid::engine {
namespace {

constexpr std::string_view kScriptBlanks = " \t\r\n";

/// The size of the white space character at the start of `text`, or 0.
std::size_t blank_bytes(std::string_view text) {
  const auto [code, size] = base::decode_utf8(text);
  return cypher::is_space(code) ? size : 0;
}

/// The size of the SQL name at the start of `text`. Only the tag of a string has no `$`.
std::size_t sql_name_bytes(std::string_view text, bool is_tag) {
  std::size_t size = 0;
  for (const char c : text) {
    const bool is_first = base::is_letter(c) || c == '_' || (c & 0x80) != 0;
    if (!is_first && (size == 0 || !(base::is_digit(c) || (c == '$' && !is_tag)))) break;
    ++size;
  }
  return size;
}

/// For SPARQL and GraphQL, whose comments at the end only a lexer can tell from IRIs and strings.
std::string_view trimmed_document(std::string_view text) {
  text = base::without_mark(text);
  while (text.starts_with('#') || text.substr(0, 1).find_first_of(kScriptBlanks) == 0)
    text.remove_prefix(text[0] == '#' ? std::min(base::find_line_end(text), text.size()) : 1);
  text = base::trim_end(text, kScriptBlanks);
  if (text.ends_with(';') && !text.ends_with("\\;")) text.remove_suffix(1);
  return base::trim_end(text, kScriptBlanks);
}

/// In .gq, a CR in a string is data unless the text has another outside its strings.
bool has_cr_as_data(std::string_view text) {
  if (text.find('\r') == std::string_view::npos) return false;
  const auto tokens = gq::tokenize(text);
  return !tokens || std::ranges::any_of(*tokens, [text](const gq::Token& token) {
    return !token.has_cr_line_ends &&
           text.substr(token.span.byte, token.span.length).find('\r') != std::string_view::npos;
  });
}

}  // namespace

void ScriptScanner::advance(std::string_view text, std::size_t bytes) {
  here_ = base::place_after(text, bytes, here_);
}

void ScriptScanner::extend_statement(std::string_view text, std::size_t bytes) {
  if (current_.length == 0) current_ = here_;
  advance(text, bytes);
  current_.length = here_.byte - current_.byte;
}

bool ScriptScanner::is_at_line_comment(std::string_view text) const {
  const std::string_view rest = text.substr(here_.byte);
  if (language_ == Language::kCypher || language_ == Language::kGq) return rest.starts_with("//");
  if (language_ == Language::kSql) return rest.starts_with("--");
  // An IRI may contain # too.
  return rest.front() == '#' && (here_.column == 1 || text[here_.byte - 1] == ' ');
}

void ScriptScanner::scan_comment(std::string_view text) {
  const std::string_view rest = text.substr(here_.byte);
  const bool opens = rest.starts_with("/*") && (comments_ == 0 || language_ == Language::kSql);
  const bool closes = rest.starts_with("*/");
  if (comments_ == 0) comment_start_ = here_;
  comments_ += static_cast<int>(opens) - static_cast<int>(closes);
  advance(text, opens || closes ? 2 : 1);
}

void ScriptScanner::scan_quoted(std::string_view text) {
  const std::string_view rest = text.substr(here_.byte);
  const bool is_escape = rest.front() == '\\' || (closing_ == "'" && rest.starts_with("''"));
  if (has_escapes_ && is_escape) return extend_statement(text, 2);
  if (!rest.starts_with(closing_)) return extend_statement(text, 1);
  extend_statement(text, closing_.size());
  closing_.clear();
}

void ScriptScanner::scan_token(std::string_view text) {
  const std::string_view rest = text.substr(here_.byte);
  const char c = rest.front();
  const bool is_sql = language_ == Language::kSql;
  std::size_t size = 1;
  if (c == '"' || (c == '\'' && language_ != Language::kGq) ||
      (c == '`' && language_ == Language::kCypher)) {
    closing_ = c;
    has_escapes_ = c != '`' && !is_sql;
  } else if (is_sql && (rest.starts_with("e'") || rest.starts_with("E'"))) {
    closing_ = '\'';
    has_escapes_ = true;
    size = 2;
  } else if (is_sql && c == '$') {
    size += sql_name_bytes(rest.substr(1), /*is_tag=*/true);
    if (rest.substr(size).starts_with('$')) closing_ = rest.substr(0, ++size);
    has_escapes_ = false;
  } else if (is_sql) {
    size = std::max(size, sql_name_bytes(rest, /*is_tag=*/false));
  }
  if (c == '(' || c == '[' || c == '{') ++depth_;
  if (c == ')' || c == ']' || c == '}') --depth_;
  extend_statement(text, size);
}

std::size_t ScriptScanner::scan(std::string_view text, bool stops_at_semicolon) {
  if (here_.byte == 0 && text.starts_with(base::kByteOrderMark))
    here_.byte = base::kByteOrderMark.size();
  while (here_.byte < text.size()) {
    const std::string_view rest = text.substr(here_.byte);
    if (!closing_.empty()) {
      scan_quoted(text);
    } else if (comments_ > 0 || rest.starts_with("/*")) {
      scan_comment(text);
    } else if (is_at_line_comment(text)) {
      // A comment that the lexer rejects stays in the statement, so that it is reported.
      if (rest.front() != '/' || base::check_line_comment(text, here_)) {
        advance(text, base::find_line_end(rest));
      } else {
        extend_statement(text, base::find_line_end(rest));
      }
    } else if (const std::size_t blank = blank_bytes(rest); blank > 0) {
      advance(text, blank);
    } else if (rest.front() == ';' && (depth_ <= 0 || language_ != Language::kSparql)) {
      if (current_.length > 0) finished_.push_back(std::exchange(current_, {}));
      depth_ = 0;
      if (stops_at_semicolon) return here_.byte;
      advance(text, 1);
    } else {
      scan_token(text);
    }
  }
  return text.size();
}

std::vector<SourceSpan> ScriptScanner::statements() const {
  std::vector<SourceSpan> all = finished_;
  if (is_terminated()) return all;
  SourceSpan& last = all.emplace_back(current_.length > 0 ? current_ : comment_start_);
  if (comments_ > 0) last.length = here_.byte - last.byte;  // for the parser to report
  return all;
}

std::string_view trimmed(std::string_view text, Language language) {
  if (language == Language::kSparql || language == Language::kGraphql)
    return trimmed_document(text);
  const auto is_plain = [](char c) { return c > ' ' && c <= '~' && c != ';'; };
  const auto has = [text](std::string_view part) { return text.find(part) != text.npos; };
  if (text.empty() || (is_plain(text.front()) && is_plain(text.back()) && !has("/") &&
                       (language != Language::kSql || !has("--"))))
    return text;
  ScriptScanner scanner(language);
  scanner.scan(text);
  const std::vector<SourceSpan> found = scanner.statements();
  if (found.empty()) return text;
  const std::string_view inner =
      text.substr(found[0].byte, found.back().byte + found.back().length - found[0].byte);
  return language == Language::kGq && has_cr_as_data(inner) && !has_cr_as_data(text) ? text : inner;
}

}  // namespace braid::engine
