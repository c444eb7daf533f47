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
    : source_(source), has_cr_line_ends_(has_cr_between_tokens(source)) {
  cursor_.byte = base::mark_bytes(source_);
}

Result<const Token*> Lexer::peek() {
  if (!peeked_) {
    before_peeked_ = cursor_;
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
    cursor_ = before_peeked_;
    peeked_.reset();
  }
  BRAID_TRY(skip_blank());
  const Cursor start = cursor_;
  while (is_enum_character(at(0))) advance();
  if (cursor_.byte == start.byte) {
    if (!at_end()) advance();
    return error_from(start, "expected an enum value, made of letters, digits, _ and -");
  }
  const std::string_view text = source_.substr(start.byte, cursor_.byte - start.byte);
  return Token{TokenKind::enum_value, std::string(text), span_from(start)};
}

char Lexer::at(std::size_t ahead) const {
  const std::size_t index = cursor_.byte + ahead;
  return index < source_.size() ? source_[index] : '\0';
}

void Lexer::advance() { advance_by(base::decode_utf8(source_.substr(cursor_.byte)).size); }

void Lexer::advance_by(std::size_t bytes) { cursor_ = base::place_after(source_, bytes, cursor_); }

SourceSpan Lexer::span_from(const Cursor& start) const {
  return SourceSpan{start.line, start.column, start.byte, cursor_.byte - start.byte};
}

Error Lexer::error_from(const Cursor& start, std::string message) const {
  return Error(ErrorCode::parse_error, std::move(message)).at(span_from(start));
}

Status Lexer::skip_blank() {
  while (!at_end()) {
    const char c = at(0);
    if (c == ' ' || c == '\t' || c == '\r' || c == '\n') {
      advance();
    } else if (c == '/' && at(1) == '/') {
      BRAID_TRY(base::check_line_comment(source_, span_from(cursor_)));
      while (!at_end() && !base::is_line_end(at(0))) advance();
    } else if (c == '/' && at(1) == '*') {
      const Cursor start = cursor_;
      advance_by(2);
      const Cursor after_opening = cursor_;
      while (!at_end() && !(at(0) == '*' && at(1) == '/')) advance();
      if (at_end()) {
        cursor_ = after_opening;
        return error_from(start, "this comment is never closed; expected */");
      }
      advance_by(2);
    } else {
      break;
    }
  }
  return Unit{};
}

Result<Token> Lexer::cut() {
  BRAID_TRY(skip_blank());
  const Cursor start = cursor_;
  if (at_end()) return Token{TokenKind::end, "", span_from(start)};
  const char c = at(0);
  if (base::is_digit(c)) return cut_number();
  if (c == '"') return cut_string();
  if (!base::is_word_byte(c)) return cut_symbol();
  while (base::is_word_byte(at(0))) advance();
  const std::string_view text = source_.substr(start.byte, cursor_.byte - start.byte);
  const TokenKind kind = base::is_upper(c) ? TokenKind::type_name : TokenKind::identifier;
  return Token{kind, std::string(text), span_from(start)};
}

Result<Token> Lexer::cut_number() {
  const Cursor start = cursor_;
  TokenKind kind = TokenKind::integer;
  while (base::is_digit(at(0))) advance();
  if (at(0) == '.' && base::is_digit(at(1))) {
    kind = TokenKind::floating;
    advance();
    while (base::is_digit(at(0))) advance();
    const std::size_t sign = at(1) == '+' || at(1) == '-' ? 1 : 0;
    if ((at(0) == 'e' || at(0) == 'E') && base::is_digit(at(1 + sign))) {
      advance_by(1 + sign);
      while (base::is_digit(at(0))) advance();
    }
  }
  if (base::is_word_byte(at(0))) {
    while (base::is_word_byte(at(0))) advance();
    return error_from(start, "expected a number such as 12, 0.5 or 1.5e-3");
  }
  const std::string_view text = source_.substr(start.byte, cursor_.byte - start.byte);
  return Token{kind, std::string(text), span_from(start)};
}

Result<Token> Lexer::cut_string() {
  const Cursor start = cursor_;
  advance();
  const Cursor after_quote = cursor_;
  std::string text;
  while (!at_end() && at(0) != '"') {
    if (at(0) == '\\') {
      BRAID_TRY(cut_escape(text));
    } else if (has_cr_line_ends_ && at(0) == '\r') {
      if (base::ends_line(source_, cursor_.byte)) text.push_back('\n');
      advance();
    } else {
      const std::size_t from = cursor_.byte;
      advance();
      text.append(source_.substr(from, cursor_.byte - from));
    }
  }
  if (at_end()) {
    cursor_ = after_quote;
    return error_from(start, "this string is never closed; expected \"");
  }
  advance();
  return Token{TokenKind::string, std::move(text), span_from(start)};
}

Status Lexer::cut_escape(std::string& out) {
  const Cursor start = cursor_;
  const base::CodePoint escape = base::decode_escape(source_.substr(cursor_.byte));
  if (escape.size == 0) {
    advance();
    return error_from(
        start, R"(not an escape; use \" \\ \/ \n \r \t \b \f or \uXXXX, with surrogates in pairs)");
  }
  advance_by(escape.size);
  base::append_utf8(out, escape.value);
  return Unit{};
}

Result<Token> Lexer::cut_symbol() {
  const Cursor start = cursor_;
  const char c = at(0);
  if ((c == '-' && at(1) == '>') || (c == '.' && at(1) == '.')) {
    advance_by(2);
  } else if (std::string_view("{}()[]:,=?@-|*").find(c) != std::string_view::npos && c != '\0') {
    advance();
  } else {
    advance();
    return error_from(start, "unexpected character; names are ASCII, text goes in \"…\"");
  }
  const std::string_view text = source_.substr(start.byte, cursor_.byte - start.byte);
  return Token{TokenKind::symbol, std::string(text), span_from(start)};
}

}  // namespace braid::schema
