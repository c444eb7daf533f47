// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/statement.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/util/line_ends.h"
#include "query/lang/gq/lexer.h"
#include "query/lang/gq/syntax_parser.h"

namespace braid::ops {
namespace {

constexpr std::string_view kTail = "}";

/// Whether the parser would have liked to read on behind `end`.
bool wants_more(std::string_view query, std::size_t end) {
  const auto parsed = gq::syntax::parse(query);
  if (parsed || parsed.error().code() != ErrorCode::parse_error) return false;
  return parsed.error().span() && parsed.error().span()->byte >= end;
}

std::string_view word_at(std::string_view text, std::size_t at) {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyz_ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  text.remove_prefix(at);
  return text.substr(0, text.find_first_not_of(kLetters));
}

std::string gq_type_of(const Value& value) {
  if (value.is_null()) return "String?";
  if (value.tag() == Value::Tag::kLocalDateTime || value.tag() == Value::Tag::kZonedDateTime)
    return "DateTime";
  if (value.is<std::string>()) return "String";
  if (value.is<Blob>()) return "Blob";
  if (value.is<bool>()) return "Bool";
  if (value.is<std::int64_t>()) return "I64";
  if (value.is<std::uint64_t>()) return "U64";
  if (value.is<double>()) return "F64";
  if (value.is<Date>()) return "Date";
  if (value.is<DateTime>()) return "DateTime";
  const auto* const list = value.as<Value::List>();
  if (list == nullptr) return "Json";
  std::string element = "String";
  for (const Value& each : *list) {
    if (each.is_null() || each.is<Value::List>() || each.is<Value::Object>()) return "Json";
    const std::string own = gq_type_of(each);
    if (element != "F64" && (element != "U64" || own != "I64")) element = own;
  }
  return "[" + element + "]";
}

}  // namespace

std::size_t Statement::scan(std::string_view line, bool stops_at_semicolon) {
  const std::size_t begin = text_.size();
  text_.append(line).append("\n");
  if (language_ != Language::kGq) script_.scan(text_);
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
    } else if (c == ';' && stops_at_semicolon && !is_script()) {
      text_.resize(i);
      text_ += '\n';
      has_semicolon_ = true;
      return i - begin + 1;
    } else if (std::string_view(" \t\r\n").find(c) == std::string_view::npos) {
      if (!first_token_) first_token_ = i;
      if (c == '"') inside_ = Inside::text;
      if (c == '$') variables_.push_back(i);
      if (std::string_view("{[(").find(c) != std::string_view::npos) ++depth_;
      if (std::string_view("}])").find(c) != std::string_view::npos) --depth_;
    }
  }
  return line.size();
}

void Statement::add_all(std::string_view text) {
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    add(text.substr(begin, end - begin));
    begin = end + 1;
  }
}

std::string_view Statement::first_word() const {
  return first_token_ ? word_at(text_, *first_token_) : std::string_view();
}

Parameters Statement::bind(const Parameters& available) {
  if (is_script()) return available;
  Parameters used;
  std::string declarations;
  for (const std::size_t at : variables_) {
    const auto found = available.find(word_at(text_, at + 1));
    if (found == available.end() || !used.insert(*found).second) continue;
    if (!declarations.empty()) declarations += ", ";
    declarations += "$" + found->first + ": " + gq_type_of(found->second);
  }
  head_ = "query shell(" + declarations + ") {\n";
  return used;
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
  const bool is_command = line.starts_with('.') || line.starts_with('\\');
  if (is_script()) return is_command && !script_.is_nested();
  Statement next(1);
  next.add(line);
  const bool is_blank = line.find_first_not_of(" \t") == std::string_view::npos;
  const bool begins_cypher = language_ == Language::kCypher && is_cypher_keyword(next.first_word());
  return (is_blank || is_command || next.begins_anew() || begins_cypher) && is_complete();
}

bool Statement::writes() const {
  if (is_document()) {
    const auto found = statement_writes(query(), language_);
    return found && *found;
  }
  if (is_script()) {
    return std::ranges::any_of(script_.statements(), [this](const SourceSpan& span) {
      const auto found =
          statement_writes(std::string_view(text_).substr(span.byte, span.length), language_);
      return found && *found;
    });
  }
  const auto parsed = gq::syntax::parse(query());
  if (parsed && parsed->branch) return parsed->branch->writes();
  if (!parsed || parsed->queries.empty()) return false;
  return !std::holds_alternative<gq::syntax::Read>(parsed->queries.front().body);
}

bool Statement::is_complete() const {
  if (is_script()) {
    if (is_terminated()) return true;
    if (language_ != Language::kCypher || text_.find('\n') + 1 != text_.size()) return false;
    const auto shape = inspect_cypher(text_);
    return shape && shape->ends_in_return;
  }
  if (text_.size() > gq::kTextBytesMax) return true;  // the parser says so
  if (depth_ > 0 || inside_ != Inside::nothing) return false;
  if (is_query()) return !wants_more(text_, text_.size());
  return !wants_more(std::string(head_).append(text_).append(kTail), head_.size() + text_.size());
}

std::string Statement::query() const {
  if (is_document() && is_terminated() && !is_empty()) {
    const SourceSpan last = script_.statements().back();
    return text_.substr(0, last.byte + last.length);
  }
  if (is_query() || is_script()) return text_;
  std::string query = std::string(head_).append(text_);
  // Of one that lacks its end, the parser is to miss that and not to find a bracket of ours.
  return is_complete() ? query.append(kTail) : query;
}

Source Statement::source(std::string name) const {
  Source source{std::move(name), text_};
  source.first_line = first_line_;
  if (!is_query() && !is_script()) {
    source.bytes_before = head_.size();
    source.lines_before = 1;
  }
  return source;
}

}  // namespace braid::ops
