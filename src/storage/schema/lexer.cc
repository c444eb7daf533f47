// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/lexer.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/escapes.h"
#include "base/util/line_ends.h"
#include "base/util/source_span.h"
#include "base/util/utf8.h"

namespace braid::schema {
namespace {

bool is_enum_character(char c) { return base::is_word_byte(c) || c == '-'; }

bool has_cr_between_tokens(std::string_view text) {
  if (text.find('\r') == std::string_view::npos) return false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view rest = text.substr(at);
    if (rest.starts_with('\r')) return true;
    if (rest.starts_with("//")) {
      at = std::min(base::find_line_end(text, at), text.size()) - 1;
    } else if (rest.starts_with("/*")) {
      at = std::min(text.find("*/", at + 2), text.size()) + 1;
    } else if (rest.starts_with('"')) {
      for (++at; at < text.size() && text[at] != '"'; ++at) {
        if (text[at] == '\\') ++at;
      }
    }
  }
  return false;
}

}  // namespace

std::string describe(const Token& token) {
  switch (token.kind) {
    case TokenKind::string: return "a string";
    case TokenKind::end: return "the end of the text";
    default: return fmt::format("\"{}\"", token.text);
  }
}

Status check_source(std::string_view source) {
  if (source.size() > kSourceBytesMax) {
    return Error(ErrorCode::resource_limit,
                 fmt::format("the schema text has {} bytes; at most {} are read", source.size(),
                             kSourceBytesMax));
  }
  const std::size_t end = base::utf8_end(source);
  if (end == source.size()) return Unit{};
  const std::size_t mark = base::mark_bytes(source);
  return Error(ErrorCode::parse_error, "this byte is not UTF-8; save the schema text as UTF-8")
      .at(base::place_after(source, end - mark, {.byte = mark, .length = 1}));
}

Lexer::Lexer(std::string_view source)
    : SourceCursor(source, {.byte = base::mark_bytes(source)}),
      has_cr_line_ends_(has_cr_between_tokens(source)) {}

Result<const Token*> Lexer::peek() {
  if (!peeked_) {
    before_peeked_ = here_;
    BRAID_ASSIGN(peeked_, cut());
  }
  return &*peeked_;
}

Result<Token> Lexer::next() {
  if (peeked_) {
    Token token = *std::move(peeked_);
    peeked_.reset();
    return token;
  }
  return cut();
}

Result<Token> Lexer::next_enum_value() {
  if (peeked_) {
    here_ = before_peeked_;
    peeked_.reset();
  }
  BRAID_TRY(skip_blank());
  const SourceSpan start = here_;
  skip_bytes(is_enum_character);
  if (here_.byte == start.byte) {
    if (!at_end()) advance();
    return fault(start, "expected an enum value, made of letters, digits, _ and -");
  }
  return token_from(TokenKind::enum_value, start);
}

void Lexer::advance() { skip(base::decode_utf8(rest()).size); }

Token Lexer::token_from(TokenKind kind, const SourceSpan& start) const {
  return {kind, std::string(text_from(start)), from(start)};
}

Status Lexer::skip_blank() {
  while (!at_end()) {
    const char c = at(0);
    if (c == ' ' || c == '\t' || c == '\r' || c == '\n') {
      advance();
    } else if (c == '/' && at(1) == '/') {
      BRAID_TRY(base::check_line_comment(text_, here_));
      while (!at_end() && !base::is_line_end(at(0))) advance();
    } else if (c == '/' && at(1) == '*') {
      const SourceSpan start = here_;
      skip(2);
      const SourceSpan after_opening = here_;
      while (!at_end() && !(at(0) == '*' && at(1) == '/')) advance();
      if (at_end()) {
        here_ = after_opening;
        return fault(start, "this comment is never closed; expected */");
      }
      skip(2);
    } else {
      break;
    }
  }
  return Unit{};
}

Result<Token> Lexer::cut() {
  BRAID_TRY(skip_blank());
  const SourceSpan start = here_;
  if (at_end()) return Token{TokenKind::end, "", from(start)};
  const char c = at(0);
  if (base::is_digit(c)) return cut_number();
  if (c == '"') return cut_string();
  if (!base::is_word_byte(c)) return cut_symbol();
  skip_bytes(base::is_word_byte);
  return token_from(base::is_upper(c) ? TokenKind::type_name : TokenKind::identifier, start);
}

Result<Token> Lexer::cut_number() {
  const SourceSpan start = here_;
  TokenKind kind = TokenKind::integer;
  skip_bytes(base::is_digit);
  if (at(0) == '.' && base::is_digit(at(1))) {
    kind = TokenKind::floating;
    advance();
    skip_bytes(base::is_digit);
    const std::size_t sign = at(1) == '+' || at(1) == '-' ? 1 : 0;
    if ((at(0) == 'e' || at(0) == 'E') && base::is_digit(at(1 + sign))) {
      skip(1 + sign);
      skip_bytes(base::is_digit);
    }
  }
  if (base::is_word_byte(at(0))) {
    skip_bytes(base::is_word_byte);
    return fault(start, "expected a number such as 12, 0.5 or 1.5e-3");
  }
  return token_from(kind, start);
}

Result<Token> Lexer::cut_string() {
  const SourceSpan start = here_;
  advance();
  const SourceSpan after_quote = here_;
  std::string text;
  while (!at_end() && at(0) != '"') {
    if (at(0) == '\\') {
      BRAID_TRY(cut_escape(text));
    } else if (has_cr_line_ends_ && at(0) == '\r') {
      if (base::ends_line(text_, here_.byte)) text.push_back('\n');
      advance();
    } else {
      text += at(0);
      skip(1);
    }
  }
  if (at_end()) {
    here_ = after_quote;
    return fault(start, "this string is never closed; expected \"");
  }
  advance();
  return Token{TokenKind::string, std::move(text), from(start)};
}

Status Lexer::cut_escape(std::string& out) {
  const SourceSpan start = here_;
  const base::CodePoint escape = base::decode_escape(rest());
  if (escape.size == 0) {
    advance();
    return fault(
        start, R"(not an escape; use \" \\ \/ \n \r \t \b \f or \uXXXX, with surrogates in pairs)");
  }
  skip(escape.size);
  base::append_utf8(out, escape.value);
  return Unit{};
}

Result<Token> Lexer::cut_symbol() {
  const SourceSpan start = here_;
  const char c = at(0);
  if ((c == '-' && at(1) == '>') || (c == '.' && at(1) == '.')) {
    skip(2);
  } else if (std::string_view("{}()[]:,=?@-|*").find(c) != std::string_view::npos && c != '\0') {
    advance();
  } else {
    advance();
    return fault(start, "unexpected character; names are ASCII, text goes in \"…\"");
  }
  return token_from(TokenKind::symbol, start);
}

}  // namespace braid::schema
