// SPDX-License-Identifier: Apache-2.0
// The parser's position in the tokens. The first error is kept and moves the cursor to the end, so
// that every rule returns without checking for errors.
// Layer: cypher. Threads: one thread.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/lang/cypher/lexer.h"

namespace braid::cypher {

class TokenCursor {
 public:
  TokenCursor(std::string_view text, std::vector<Token> tokens)
      : text_(text), tokens_(std::move(tokens)) {}

  const Token& peek(std::size_t ahead = 0) const {
    return tokens_[std::min(position_ + ahead, tokens_.size() - 1)];
  }
  bool at(std::string_view spelling, std::size_t ahead = 0) const {
    return peek(ahead).is(spelling);
  }
  bool at_end() const { return peek().kind == Token::Kind::end; }
  bool at_any(std::initializer_list<std::string_view> spellings, std::size_t ahead = 0) const {
    return std::ranges::any_of(spellings, [&](std::string_view each) { return at(each, ahead); });
  }
  /// Where a variable can be declared.
  bool at_variable(std::size_t ahead = 0) const;
  /// Whether an expression here begins with the name of a variable or function.
  bool at_name_in_expression() const;
  /// For a keyword that precedes an expression and can also be a variable, such as DISTINCT: it is
  /// the keyword wherever it can be.
  bool at_prefix(std::string_view keyword) const;
  /// The same, but it is a variable of an earlier clause wherever it can be.
  bool at_modifier(std::string_view keyword) const;
  const Token& take();
  /// Takes a token that is not a name.
  const Token& skip();

  /// Takes the next token if it has this spelling.
  bool take_if(std::string_view spelling);
  /// The same for all or none of several spellings, which spaces separate.
  bool take_words(std::string_view words);
  /// Like at() and take_if(), but an error at this position lists the spelling as expected.
  bool offers(std::string_view spelling);
  bool accept(std::string_view spelling) { return offers(spelling) && take_if(spelling); }
  void expect(std::string_view spelling);
  std::string_view expect_one_of(std::initializer_list<std::string_view> spellings);
  /// `what` is a description such as "a label".
  std::string expect_name(std::string_view what);
  std::string expect_variable();

  /// From `start` to the end of the last token taken.
  SourceSpan since(SourceSpan start) const;
  std::string_view text_of(SourceSpan span) const { return text_.substr(span.byte, span.length); }

  void fail(Error failure);
  /// Reports the next token, with all that was expected at its position.
  void fail_expecting(std::string_view what = {});
  const std::optional<Error>& error() const { return error_; }

 private:
  bool was_name(std::size_t ahead = 0) const { return keyword_names_.contains(peek(ahead).text); }
  bool can_follow_operand(std::size_t ahead) const;
  bool can_begin_operand(std::size_t ahead) const;

  std::string_view text_;
  std::vector<Token> tokens_;
  std::size_t position_ = 0;
  std::vector<std::string_view> expected_;
  /// The ambiguous keywords that have been taken as names, and so may be variables.
  std::set<std::string_view> keyword_names_;
  std::optional<Error> error_;
};

}  // namespace braid::cypher
