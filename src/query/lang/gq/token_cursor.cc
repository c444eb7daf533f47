// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/token_cursor.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"

namespace braid::gq {

std::string with_first_letter_of(TokenKind kind, std::string_view name) {
  std::string out(name);
  if (out.empty()) return out;
  out[0] = kind == TokenKind::type_name ? base::to_upper(out[0]) : base::to_lower(out[0]);
  return out;
}

const Token& TokenCursor::peek(std::size_t ahead) const {
  return tokens_[std::min(index_ + ahead, tokens_.size() - 1)];
}

const Token& TokenCursor::take() {
  const Token& token = peek();
  if (token.kind != TokenKind::end) ++index_;
  return token;
}

bool TokenCursor::take_if(TokenKind kind) {
  if (!is(kind)) return false;
  take();
  return true;
}

bool TokenCursor::take_word_if(std::string_view word) {
  if (!is_word(word)) return false;
  take();
  return true;
}

/// What other languages write at the present token, and this one does not.
std::string TokenCursor::remedy() const {
  if (index_ == 0) return {};
  const Token& found = peek();
  const Token& before = last();
  if (found.kind == TokenKind::equal && before.kind == TokenKind::equal) {
    return "to compare, write one =";
  }
  if (found.kind == TokenKind::star && before.kind == TokenKind::left_parenthesis) {
    return "count a variable: count($p)";
  }
  if (found.kind != TokenKind::dot || before.kind != TokenKind::identifier) return {};
  const TokenKind earlier = index_ > 1 ? tokens_[index_ - 2].kind : TokenKind::end;
  const bool is_property = earlier == TokenKind::dot || earlier == TokenKind::at;
  return is_property ? "a property has no parts; call a function: year($p.born)"
                     : fmt::format("a variable begins with $: ${}", text_of(before));
}

Error TokenCursor::unexpected(std::string_view expected) const {
  const Token& found = peek();
  const std::string name = found.kind == TokenKind::end || found.kind == TokenKind::string
                               ? describe(found.kind)
                               : fmt::format("\"{}\"", text_of(found));
  const Error error =
      Error(ErrorCode::parse_error, fmt::format("expected {}, found {}", expected, name))
          .with("expected", std::string(expected))
          .at(found.span);
  std::string better = remedy();
  return better.empty() ? error : error.with("remedy", std::move(better));
}

Result<Token> TokenCursor::expect(TokenKind kind, std::string_view purpose) {
  if (is(kind)) return take();
  return unexpected(purpose.empty() ? describe(kind)
                                    : fmt::format("{} {}", describe(kind), purpose));
}

syntax::Name TokenCursor::take_name() {
  const Token& token = take();
  std::string_view text = text_of(token);
  if (token.kind == TokenKind::string) return {string_value(text), token.span};
  if (token.kind == TokenKind::variable) text.remove_prefix(1);
  return {std::string(text), token.span};
}

Result<syntax::Name> TokenCursor::expect_name(TokenKind kind, std::string_view expected) {
  if (is(kind)) return take_name();
  const Error error = unexpected(expected);
  const std::string name = with_first_letter_of(kind, text_of(peek()));
  if (kind == TokenKind::type_name && is(TokenKind::identifier)) {
    return error.with("remedy", "the name of a type begins with a capital letter: " + name);
  }
  if (kind == TokenKind::identifier && is(TokenKind::type_name)) {
    return error.with("remedy", "if it is one, it begins with a small letter here: " + name);
  }
  return error;
}

}  // namespace braid::gq
