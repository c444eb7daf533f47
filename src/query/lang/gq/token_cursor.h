// SPDX-License-Identifier: Apache-2.0
// Walks over the tokens of a text and says what is missing. Internal to the layer.
// Layer: gq.
// Threads: one thread at a time.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/source_span.h"
#include "braid/result.h"
#include "query/lang/gq/lexer.h"
#include "query/lang/gq/syntax.h"

namespace braid::gq {

using base::joined;

/// `name` as a type_name or an identifier: these differ in their first letter.
std::string with_first_letter_of(TokenKind kind, std::string_view name);

class TokenCursor {
 public:
  TokenCursor(std::string_view text, std::vector<Token> tokens)
      : text_(text), tokens_(std::move(tokens)) {}

  const Token& peek(std::size_t ahead = 0) const;
  /// The one taken last. Requires: there is one.
  const Token& last() const { return tokens_[index_ - 1]; }
  /// The present token, then moves on; stays at the end.
  const Token& take();
  std::string_view text_of(const Token& token) const {
    return text_.substr(token.span.byte, token.span.length);
  }
  std::string_view text_of(const SourceSpan& span) const {
    return text_.substr(span.byte, span.length);
  }

  bool is(TokenKind kind, std::size_t ahead = 0) const { return peek(ahead).kind == kind; }
  bool is_word(std::string_view word, std::size_t ahead = 0) const {
    return is(TokenKind::identifier, ahead) && text_of(peek(ahead)) == word;
  }
  bool take_if(TokenKind kind);
  bool take_word_if(std::string_view word);

  /// `expected …, found …` at the present token.
  Error unexpected(std::string_view expected) const;
  /// `purpose` follows the token's description in the message.
  Result<Token> expect(TokenKind kind, std::string_view purpose = {});
  Result<syntax::Name> expect_name(TokenKind kind, std::string_view expected);
  /// Takes a name, a variable or a quoted name.
  syntax::Name take_name();

 private:
  std::string remedy() const;

  std::string_view text_;
  std::vector<Token> tokens_;
  std::size_t index_ = 0;
};

}  // namespace braid::gq
