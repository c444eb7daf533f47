// SPDX-License-Identifier: Apache-2.0
// The tokens of a request, one at a time. After the first error every token is the end.
// Layer: sparql. Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/error.h"

namespace braid::sparql {

struct Token {
  enum class Kind : std::uint8_t {
    kEnd,
    kSymbol,
    kIri,
    kPrefixed,
    kBlank,
    kVariable,
    kString,
    kLanguage,
    kInteger,
    kDecimal,
    kDouble
  };
  Kind kind = Kind::kEnd;
  /// Without delimiters and escapes. Keywords are symbols, in upper case except for `a`.
  std::string text;
  std::size_t begin = 0;
};

class Lexer {
 public:
  explicit Lexer(std::string_view text);

  const Token& token() const { return token_; }
  /// Advances, and returns the text of the token that was current.
  std::string take();
  bool at(Token::Kind kind) const { return token_.kind == kind; }
  bool at(std::string_view symbol) const {
    return at(Token::Kind::kSymbol) && token_.text == symbol;
  }
  bool at_iri() const { return at(Token::Kind::kIri) || at(Token::Kind::kPrefixed); }
  bool at_number() const { return token_.kind >= Token::Kind::kInteger; }
  bool accept(std::string_view symbol);
  void expect(std::string_view symbol);
  /// False after taking the closing symbol, or after an error.
  bool until(std::string_view symbol);
  std::string_view text_since(std::size_t begin) const {
    return text_.substr(begin, token_.begin - begin);
  }

  void fail(std::string message, ErrorCode code = ErrorCode::parse_error) {
    fail_at(token_.begin, std::move(message), code);
  }
  void fail_at(std::size_t byte, std::string message, ErrorCode code = ErrorCode::parse_error);
  void fail_expected(std::string_view what);
  const std::optional<Error>& error() const { return error_; }

 private:
  enum class Name : std::uint8_t { kVariable, kPlain, kLocal };
  char peek(std::size_t ahead = 0) const {
    return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0';
  }
  void skip_space();
  Token::Kind scan();
  Token::Kind scan_word();
  Token::Kind scan_number();
  bool scan_iri();
  void scan_name(Name name);
  void scan_string();
  void scan_escape();

  std::string_view text_;
  std::size_t at_ = 0;
  Token token_;
  std::optional<Error> error_;
};

}  // namespace braid::sparql
