// SPDX-License-Identifier: Apache-2.0
// Cuts a `.pg` text into tokens, one at a time and on demand, each with its place.
//
// On demand, because enum values (`multi-year`, `2d`) are cut by other rules than the rest: the
// parser says when it expects one.
// Layer: schema.
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/source_span.h"
#include "braid/error.h"
#include "braid/result.h"

namespace braid::schema {

enum class TokenKind : std::uint8_t {
  type_name,   ///< [A-Z][A-Za-z0-9_]*
  identifier,  ///< [a-z_][A-Za-z0-9_]*
  enum_value,  ///< [A-Za-z0-9_-]+, only from next_enum_value()
  string,      ///< `text` has the escapes resolved
  integer,     ///< DIGIT+
  floating,    ///< DIGIT+ "." DIGIT+ [exponent]
  symbol,      ///< { } ( ) [ ] : , = ? @ | - -> ..
  end,
};

struct Token {
  TokenKind kind = TokenKind::end;
  std::string text;
  SourceSpan span;
};

/// How a message calls the token: `"x"`, `a string`, `the end of the text`.
std::string describe(const Token& token);

class Lexer : base::SourceCursor {
 public:
  /// Requires: `source` is valid UTF-8 (see check_source) and outlives the lexer. Skips a byte
  /// order mark at the start.
  explicit Lexer(std::string_view source);

  /// The token that next() will return. Errors: parse_error.
  Result<const Token*> peek();
  /// Errors: parse_error.
  Result<Token> next();
  /// The next token, cut as an enum value. Errors: parse_error.
  Result<Token> next_enum_value();

 private:
  /// Moves over one code point.
  void advance();
  Token token_from(TokenKind kind, const SourceSpan& start) const;

  Status skip_blank();
  Result<Token> cut();
  Result<Token> cut_number();
  Result<Token> cut_string();
  Result<Token> cut_symbol();
  Status cut_escape(std::string& out);

  /// The text has a CR between its tokens. A CR or CRLF in a string is then a line end of the file
  /// and stands for LF. In any other text it is data.
  bool has_cr_line_ends_;
  std::optional<Token> peeked_;
  SourceSpan before_peeked_;
};

/// The largest text that is read: 16 MiB.
inline constexpr std::size_t kSourceBytesMax = std::size_t{16} << 20;

/// Errors: resource_limit for a text over kSourceBytesMax; parse_error at the first byte that is
/// not UTF-8 (https://www.unicode.org/versions/Unicode15.0.0/ch03.pdf, table 3-7).
Status check_source(std::string_view source);

}  // namespace braid::schema
