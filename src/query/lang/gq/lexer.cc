// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/lexer.h"

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/assert.h"
#include "base/util/escapes.h"
#include "base/util/line_ends.h"
#include "base/util/source_span.h"
#include "base/util/utf8.h"

namespace braid::gq {
namespace {

struct Symbol {
  TokenKind kind;
  std::string_view spelling;
};

constexpr Symbol kSymbols[] = {
#define BRAID_GQ_SYMBOL(name, spelling) {TokenKind::name, spelling},
    BRAID_GQ_SYMBOLS(BRAID_GQ_SYMBOL)
#undef BRAID_GQ_SYMBOL
};

bool is_identifier_start(char c) { return base::is_lower(c) || c == '_'; }

class Lexer : base::SourceCursor {
 public:
  explicit Lexer(std::string_view text) : SourceCursor(text, {.byte = base::mark_bytes(text)}) {}

  Result<std::vector<Token>> run();
  std::string_view first() {
    if (!skip_blank() || at_end()) return {};
    const SourceSpan start = here_;
    return cut() ? text_from(start) : std::string_view();
  }

 private:
  /// Moves over one code point of any kind; refuses what is not UTF-8.
  Status advance();

  Status skip_blank();
  Status skip_comment();
  Result<TokenKind> cut();
  Result<TokenKind> cut_number();
  Result<TokenKind> cut_string();
  Result<TokenKind> cut_variable();
  Result<TokenKind> cut_symbol();

  bool has_cr_line_ends_ = false;
};

Result<std::vector<Token>> Lexer::run() {
  constexpr std::size_t kUsualTokens = 64;
  std::vector<Token> tokens;
  tokens.reserve(kUsualTokens);
  for (;;) {
    BRAID_TRY(skip_blank());
    const SourceSpan start = here_;
    if (at_end()) {
      if (has_cr_line_ends_) {
        for (Token& token : tokens) token.has_cr_line_ends = token.kind == TokenKind::string;
      }
      tokens.push_back({TokenKind::end, start});
      return tokens;
    }
    BRAID_ASSIGN(const TokenKind kind, cut());
    BRAID_ASSERT(here_.byte > start.byte);  // (Q1)
    tokens.push_back({kind, from(start)});
  }
}

Status Lexer::advance() {
  const base::CodePoint point = base::decode_utf8(rest());
  if (point.size == 0) {
    SourceSpan span = here_;
    span.length = 1;
    return Error(ErrorCode::parse_error, "this byte is not UTF-8; save the query text as UTF-8")
        .at(span);
  }
  skip(point.size);
  return Unit{};
}

Status Lexer::skip_blank() {
  for (;;) {
    const char c = at(0);
    if (c == ' ' || c == '\t' || c == '\r' || c == '\n') {
      has_cr_line_ends_ = has_cr_line_ends_ || c == '\r';
      BRAID_TRY(advance());
    } else if (c == '/' && (at(1) == '/' || at(1) == '*')) {
      BRAID_TRY(skip_comment());
    } else {
      return Unit{};
    }
  }
}

Status Lexer::skip_comment() {
  const SourceSpan start = here_;
  const bool block = at(1) == '*';
  if (!block) BRAID_TRY(base::check_line_comment(text_, start));
  skip(2);
  const SourceSpan opening = from(start);
  while (!at_end()) {
    if (block && at(0) == '*' && at(1) == '/') {
      skip(2);
      return Unit{};
    }
    if (!block && base::is_line_end(at(0))) return Unit{};
    BRAID_TRY(advance());
  }
  if (!block) return Unit{};
  return Error(ErrorCode::parse_error, "this comment is never closed; expected */").at(opening);
}

Result<TokenKind> Lexer::cut() {
  const char c = at(0);
  if (is_identifier_start(c) || base::is_upper(c)) {
    skip_bytes(base::is_word_byte);
    return base::is_upper(c) ? TokenKind::type_name : TokenKind::identifier;
  }
  if (base::is_digit(c)) return cut_number();
  if (c == '"') return cut_string();
  if (c == '$') return cut_variable();
  return cut_symbol();
}

Result<TokenKind> Lexer::cut_number() {
  const SourceSpan start = here_;
  TokenKind kind = TokenKind::integer;
  skip_bytes(base::is_digit);
  if (at(0) == '.' && base::is_digit(at(1))) {
    kind = TokenKind::floating;
    skip(1);
    skip_bytes(base::is_digit);
  }
  const bool is_signed = at(1) == '+' || at(1) == '-';
  if ((at(0) == 'e' || at(0) == 'E') && base::is_digit(at(is_signed ? 2 : 1))) {
    kind = TokenKind::floating;
    skip(is_signed ? 2 : 1);
    skip_bytes(base::is_digit);
  }
  if (base::is_word_byte(at(0))) {
    skip_bytes(base::is_word_byte);
    return fault(start, "a number ends before a letter; write 12, 1.5 or 1.5e3");
  }
  return kind;
}

Result<TokenKind> Lexer::cut_string() {
  const SourceSpan start = here_;
  skip(1);
  const SourceSpan opening = from(start);
  while (!at_end()) {
    if (at(0) == '"') {
      skip(1);
      return TokenKind::string;
    }
    if (at(0) != '\\') {
      BRAID_TRY(advance());
      continue;
    }
    const SourceSpan escape_start = here_;
    const base::CodePoint escape = base::decode_escape(rest());
    if (escape.size == 0) {
      skip(1);
      if (!at_end()) BRAID_TRY(advance());
      return fault(
          escape_start,
          R"(not an escape; expected \" \\ \/ \n \r \t \b \f or \uXXXX (surrogates in pairs))");
    }
    skip(escape.size);
  }
  return Error(ErrorCode::parse_error, "this string is never closed; expected \"").at(opening);
}

Result<TokenKind> Lexer::cut_variable() {
  const SourceSpan start = here_;
  skip(1);
  if (!is_identifier_start(at(0))) {
    return fault(start, "expected a variable's name after $, starting with a small letter or _");
  }
  skip_bytes(base::is_word_byte);
  return TokenKind::variable;
}

Result<TokenKind> Lexer::cut_symbol() {
  for (const Symbol& symbol : kSymbols) {
    if (at(0) == symbol.spelling.front() && rest().starts_with(symbol.spelling)) {
      skip(symbol.spelling.size());
      return symbol.kind;
    }
  }
  const SourceSpan start = here_;
  const bool is_quote = at(0) == '\'';
  BRAID_TRY(advance());
  return fault(start, is_quote ? "text stands in double quotes, as \"this\" does"
                               : "this character means nothing in a query");
}

}  // namespace

std::string describe(TokenKind kind) {
  switch (kind) {
    case TokenKind::identifier: return "an identifier";
    case TokenKind::type_name: return "a type's name";
    case TokenKind::variable: return "a variable";
    case TokenKind::string: return "a string";
    case TokenKind::integer: return "an integer";
    case TokenKind::floating: return "a number with a fraction";
    case TokenKind::end: return "the end of the text";
    default: break;
  }
  for (const Symbol& symbol : kSymbols) {
    if (symbol.kind == kind) return fmt::format("\"{}\"", symbol.spelling);
  }
  return "a token";
}

Result<std::vector<Token>> tokenize(std::string_view text) {
  if (text.size() > kTextBytesMax) {
    return Error(ErrorCode::resource_limit,
                 fmt::format("a query text has at most {} bytes; send several", kTextBytesMax))
        .with("resource", "query_text_bytes")
        .with("limit", kTextBytesMax)
        .with("actual", text.size());
  }
  return Lexer(text).run();
}

std::string_view first_token(std::string_view text) { return Lexer(text).first(); }

std::string string_value(std::string_view quoted, bool has_cr_line_ends) {
  BRAID_ASSERT(quoted.size() >= 2);
  std::string_view rest = quoted.substr(1, quoted.size() - 2);
  std::string out;
  out.reserve(rest.size());
  while (!rest.empty()) {
    if (has_cr_line_ends && rest.front() == '\r') {
      if (base::ends_line(rest, 0)) out.push_back('\n');
      rest.remove_prefix(1);
      continue;
    }
    if (rest.front() != '\\') {
      out.push_back(rest.front());
      rest.remove_prefix(1);
      continue;
    }
    const base::CodePoint escape = base::decode_escape(rest);
    BRAID_ASSERT(escape.size != 0);
    base::append_utf8(out, escape.value);
    rest.remove_prefix(escape.size);
  }
  return out;
}

}  // namespace braid::gq
