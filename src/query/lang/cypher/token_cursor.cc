// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/token_cursor.h"

#include <functional>

#include "base/util/similar_name.h"
#include "query/lang/cypher/errors.h"

namespace braid::cypher {

bool TokenCursor::at_variable(std::size_t ahead) const {
  // Other keywords, such as `order` and `end`, are common as names.
  static constexpr std::string_view kReserved[] = {"AND",    "AS",   "FALSE", "NOT",   "NULL", "OR",
                                                   "RETURN", "THEN", "TRUE",  "WHERE", "WITH"};
  const Token& token = peek(ahead);
  return token.is_name() && !token.text.empty() &&
         std::ranges::none_of(kReserved, [&](std::string_view word) { return token.is(word); });
}

const Token& TokenCursor::take() {
  const Token& token = peek();
  if (!at_end()) ++position_;
  expected_.clear();
  return token;
}

bool TokenCursor::take_if(std::string_view spelling) {
  if (!at(spelling)) return false;
  take();
  return true;
}

bool TokenCursor::offers(std::string_view spelling) {
  expected_.push_back(spelling);
  return at(spelling);
}

void TokenCursor::expect(std::string_view spelling) {
  if (!accept(spelling)) fail_expecting();
}

std::string TokenCursor::expect_name(std::string_view what) {
  if (!peek().is_name()) fail_expecting(what);
  return take().text;
}

std::string TokenCursor::expect_variable() {
  if (!at_variable()) fail_expecting("a variable");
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
