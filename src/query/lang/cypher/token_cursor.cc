// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/token_cursor.h"

#include <array>
#include <functional>

#include "base/util/similar_name.h"
#include "query/lang/cypher/errors.h"

namespace braid::cypher {
namespace {

/// The keywords that can follow a complete expression.
constexpr auto kFollowingWords = std::to_array<std::string_view>(
    {"AND",    "AS",         "ASC",    "ASCENDING", "CALL",     "CONTAINS", "CREATE",   "DELETE",
     "DESC",   "DESCENDING", "DETACH", "ELSE",      "END",      "ENDS",     "FILTER",   "FINISH",
     "FOR",    "FOREACH",    "GROUP",  "IN",        "INSERT",   "IS",       "LET",      "LIMIT",
     "LOAD",   "MATCH",      "MERGE",  "NEXT",      "NODETACH", "OFFSET",   "OPTIONAL", "OR",
     "ORDER",  "REMOVE",     "RETURN", "SET",       "SKIP",     "STARTS",   "THEN",     "UNION",
     "UNWIND", "WHEN",       "WHERE",  "WITH",      "XOR"});
/// The keywords that can stand where an expression begins.
constexpr auto kLeadingWords = std::to_array<std::string_view>(
    {"ALL", "BOTH", "CASE", "DISTINCT", "FROM", "LEADING", "NOT", "TRAILING"});

bool is_spelled_as(const Token& token, const auto& keywords) {
  return std::ranges::any_of(keywords, [&](std::string_view keyword) {
    return std::ranges::equal(
        token.text, keyword, [](char written, char wanted) { return (written & ~0x20) == wanted; });
  });
}

}  // namespace

bool TokenCursor::at_variable(std::size_t ahead) const {
  if (!peek(ahead).is_name() || peek(ahead).text.empty()) return false;
  if (at_any({"NOT", "WHERE"}, ahead)) return at_any({")", "]", ":", "=", "*"}, ahead + 1);
  return !at_any({"TRUE", "FALSE", "NULL"}, ahead);
}

bool TokenCursor::at_name_in_expression() const {
  // Otherwise a missing operand would be reported only after the keyword that follows it.
  if (at_any({"AND", "AS", "NOT", "OR", "RETURN", "THEN", "WHERE", "WITH"})) return was_name();
  return at_variable();
}

bool TokenCursor::can_follow_operand(std::size_t ahead) const {
  const Token& token = peek(ahead);
  if (token.kind == Token::Kind::word) return is_spelled_as(token, kFollowingWords);
  return token.kind == Token::Kind::end ||
         (token.kind == Token::Kind::symbol && !at_any({"$", "("}, ahead));
}

bool TokenCursor::can_begin_operand(std::size_t ahead) const {
  return !can_follow_operand(ahead) || was_name(ahead) || at_any({"[", "{", "+", "-"}, ahead);
}

bool TokenCursor::at_prefix(std::string_view keyword) const {
  if (!at(keyword)) return false;
  return !was_name() || can_begin_operand(1) || (keyword == "CASE" && at("WHEN", 1)) ||
         (keyword == "DISTINCT" && at("*", 1));
}

bool TokenCursor::at_modifier(std::string_view keyword) const {
  if (!at(keyword)) return false;
  return was_name() ? !can_follow_operand(1) : can_begin_operand(1) || at("*", 1);
}

const Token& TokenCursor::take() {
  const Token& token = skip();
  if (token.is_name() && token.text.size() > 1 &&
      (is_spelled_as(token, kFollowingWords) || is_spelled_as(token, kLeadingWords)))
    keyword_names_.insert(token.text);
  return token;
}

const Token& TokenCursor::skip() {
  const Token& token = peek();
  if (!at_end()) ++position_;
  expected_.clear();
  return token;
}

bool TokenCursor::take_if(std::string_view spelling) {
  if (!at(spelling)) return false;
  skip();
  return true;
}

bool TokenCursor::take_words(std::string_view words) {
  std::size_t count = 0;
  for (; !words.empty(); ++count) {
    const std::string_view word = words.substr(0, words.find(' '));
    if (!at(word, count)) return false;
    words.remove_prefix(std::min(word.size() + 1, words.size()));
  }
  for (; count > 0; --count) skip();
  return true;
}

bool TokenCursor::offers(std::string_view spelling) {
  expected_.push_back(spelling);
  return at(spelling);
}

void TokenCursor::expect(std::string_view spelling) {
  if (!accept(spelling)) fail_expecting();
}

std::string_view TokenCursor::expect_one_of(std::initializer_list<std::string_view> spellings) {
  for (const std::string_view spelling : spellings) {
    if (accept(spelling)) return spelling;
  }
  fail_expecting();
  return {};
}

std::string TokenCursor::expect_name(std::string_view what) {
  if (!peek().is_name()) fail_expecting(what);
  return take().text;
}

std::string TokenCursor::expect_variable() {
  if (!at_variable() && !at_any({"NOT", "WHERE"})) fail_expecting("a variable");
  return take().text;
}

SourceSpan TokenCursor::since(SourceSpan start) const {
  if (position_ == 0) return start;
  const SourceSpan& last = tokens_[position_ - 1].span;
  if (last.byte >= start.byte) start.length = last.byte + last.length - start.byte;
  return start;
}

void TokenCursor::fail(Error failure) {
  if (!error_) error_ = std::move(failure);
  position_ = tokens_.size() - 1;
}

void TokenCursor::fail_expecting(std::string_view what) {
  if (error_) return;
  std::vector<std::string> choices;
  for (const std::string_view spelling : expected_) {
    const bool is_keyword = spelling.front() >= 'A' && spelling.front() <= 'Z';
    std::string choice = is_keyword ? std::string(spelling) : cited(spelling);
    if (std::ranges::count(choices, choice) == 0) choices.push_back(std::move(choice));
  }
  if (!what.empty()) choices.emplace_back(what);
  std::string expected;
  for (const std::string& choice : choices) {
    if (!expected.empty()) expected += &choice == &choices.back() ? " or " : ", ";
    expected += choice;
  }
  const std::string found = at_end() ? "the end of the statement" : cited(text_of(peek().span));
  const Error failure =
      syntax_error("UnexpectedSyntax", "expected " + expected + ", found " + found, peek().span)
          .with("expected", expected);
  fail(peek().kind == Token::Kind::word
           ? base::suggesting(failure, peek().text, expected_, std::identity{})
           : failure);
}

}  // namespace braid::cypher
