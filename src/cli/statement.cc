// SPDX-License-Identifier: Apache-2.0
#include "cli/statement.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/line_ends.h"
#include "lang/gq/lexer.h"
#include "lang/gq/syntax_parser.h"

namespace braid::cli {
namespace {

/// Whole lines before and behind, so that places in the statement keep their columns.
constexpr std::string_view kHead = "query shell() {\n";
constexpr std::string_view kTail = "}";

/// Whether the parser would have liked to read on behind `end`.
bool wants_more(std::string_view query, std::size_t end) {
  const auto parsed = gq::syntax::parse(query);
  if (parsed || parsed.error().code() != ErrorCode::parse_error) return false;
  return parsed.error().span() && parsed.error().span()->byte >= end;
}

}  // namespace

void Statement::add(std::string_view line) {
  const std::size_t begin = text_.size();
  text_.append(line).append("\n");
  if (language_ == Language::kCypher) script_.scan(text_);
  const auto at = [this](std::size_t i) { return i < text_.size() ? text_[i] : '\0'; };
  for (std::size_t i = begin; i < text_.size(); ++i) {
    const char c = text_[i];
    if (inside_ == Inside::text) {
      if (c == '"') inside_ = Inside::nothing;
      if (c == '\\') ++i;
    } else if (inside_ == Inside::comment) {
      if (c != '*' || at(i + 1) != '/') continue;
      inside_ = Inside::nothing;
      ++i;
    } else if (c == '/' && at(i + 1) == '/') {
      // A comment that the lexer refuses counts as a token, so that it is parsed and reported.
      if (!first_token_ && !base::check_line_comment(text_, {.byte = i})) first_token_ = i;
      i = base::find_line_end(text_, i);
    } else if (c == '/' && at(i + 1) == '*') {
      inside_ = Inside::comment;
      ++i;
    } else if (std::string_view(" \t\r\n").find(c) == std::string_view::npos) {
      if (!first_token_) first_token_ = i;
      if (c == '"') inside_ = Inside::text;
      if (std::string_view("{[(").find(c) != std::string_view::npos) ++depth_;
      if (std::string_view("}])").find(c) != std::string_view::npos) --depth_;
    }
  }
}

void Statement::add_all(std::string_view text) {
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    add(text.substr(begin, end - begin));
    begin = end + 1;
  }
}

std::string_view Statement::first_word() const {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyz_ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  if (!first_token_) return {};
  const std::string_view rest = std::string_view(text_).substr(*first_token_);
  return rest.substr(0, rest.find_first_not_of(kLetters));
}

bool Statement::begins_anew() const {
  constexpr std::string_view kWords[] = {"branch", "delete",  "explain", "insert",
                                         "match",  "profile", "query",   "update"};
  return std::find(std::begin(kWords), std::end(kWords), first_word()) != std::end(kWords);
}

// Running a statement as soon as it is complete would run `delete … where a = 1` before the next
// line adds `and b = 2`.
bool Statement::ends_before(std::string_view line) const {
  if (is_empty()) return false;
  if (is_cypher()) return line.starts_with('.') && !script_.is_nested();
  Statement next(1);
  next.add(line);
  const bool is_blank = line.find_first_not_of(" \t") == std::string_view::npos;
  const bool begins_cypher = language_ == Language::kCypher && is_cypher_keyword(next.first_word());
  return (is_blank || line.starts_with('.') || next.begins_anew() || begins_cypher) &&
         is_complete();
}

bool Statement::writes() const {
  if (is_cypher()) {
    return std::ranges::any_of(script_.statements(), [this](const SourceSpan& span) {
      const auto shape = inspect_cypher(std::string_view(text_).substr(span.byte, span.length));
      return shape && shape->writes;
    });
  }
  const auto parsed = gq::syntax::parse(query());
  if (parsed && parsed->branch) return parsed->branch->writes();
  if (!parsed || parsed->queries.empty()) return false;
  return !std::holds_alternative<gq::syntax::Read>(parsed->queries.front().body);
}

bool Statement::is_complete() const {
  if (is_cypher()) {
    if (is_terminated()) return true;
    if (text_.find('\n') + 1 != text_.size()) return false;
    const auto shape = inspect_cypher(text_);
    return shape && shape->ends_in_return;
  }
  if (text_.size() > gq::kTextBytesMax) return true;  // the parser says so
  if (depth_ > 0 || inside_ != Inside::nothing) return false;
  if (is_query()) return !wants_more(text_, text_.size());
  return !wants_more(std::string(kHead).append(text_).append(kTail), kHead.size() + text_.size());
}

std::string Statement::query() const {
  if (is_query() || is_cypher()) return text_;
  std::string query = std::string(kHead).append(text_);
  // Of one that lacks its end, the parser is to miss that and not to find a bracket of ours.
  return is_complete() ? query.append(kTail) : query;
}

Source Statement::source(std::string name) const {
  Source source{std::move(name), text_};
  source.first_line = first_line_;
  if (!is_query() && !is_cypher()) {
    source.bytes_before = kHead.size();
    source.lines_before = 1;
  }
  return source;
}

}  // namespace braid::cli
