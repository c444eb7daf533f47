// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/lexer.h"

#include <algorithm>
#include <utility>

#include "base/temporal/calendar.h"
#include "base/util/ascii.h"
#include "base/util/escapes.h"
#include "base/util/source_span.h"
#include "base/util/utf8.h"
#include "query/lang/sparql/rdf/naming.h"

namespace braid::sparql {
namespace {

bool is_among(char c, std::string_view set) { return set.find(c) != std::string_view::npos; }
bool is_hex(char c) { return base::hex_digit(c) >= 0; }
bool ends_iri(char c) { return static_cast<unsigned char>(c) <= ' ' || is_among(c, "<>\"{}|^`"); }

bool starts_name(char32_t c) {
  static constexpr std::pair<char32_t, char32_t> kRanges[] = {
      {'a', 'z'},       {'A', 'Z'},       {'0', '9'},       {'_', '_'},
      {0xC0, 0xD6},     {0xD8, 0xF6},     {0xF8, 0x2FF},    {0x370, 0x37D},
      {0x37F, 0x1FFF},  {0x200C, 0x200D}, {0x2070, 0x218F}, {0x2C00, 0x2FEF},
      {0x3001, 0xD7FF}, {0xF900, 0xFDCF}, {0xFDF0, 0xFFFD}, {0x10000, 0xEFFFF}};
  return std::ranges::any_of(
      kRanges, [c](const auto& range) { return c >= range.first && c <= range.second; });
}

bool is_combining(char32_t c) {
  return c == 0xB7 || (c >= 0x300 && c <= 0x36F) || c == 0x203F || c == 0x2040;
}

}  // namespace

Lexer::Lexer(std::string_view text) : text_(text), at_(base::mark_bytes(text)) {
  constexpr std::size_t kTextBytesMax = std::size_t{16} << 20U;
  if (text.size() > kTextBytesMax) {
    fail("the request is larger than 16 MiB; load large data from an RDF file",
         ErrorCode::resource_limit);
  } else if (const std::size_t end = base::utf8_end(text); end != text.size()) {
    fail_at(end, "the request is not valid UTF-8");
  }
  take();
}

void Lexer::fail_at(std::size_t byte, std::string message, ErrorCode code) {
  if (error_) return;
  SourceSpan span = base::place_after(text_, byte);
  span.length = byte == token_.begin ? at_ - byte : 1;
  error_ = Error(code, std::move(message)).at(span);
  token_.kind = Token::Kind::kEnd;
}

void Lexer::fail_expected(std::string_view what) {
  fail(std::string("expected ")
           .append(what)
           .append(", found ")
           .append(at(Token::Kind::kEnd)
                       ? "the end of the request"
                       : temporal::excerpt(text_.substr(token_.begin, at_ - token_.begin))));
}

bool Lexer::accept(std::string_view symbol) {
  if (!at(symbol)) return false;
  take();
  return true;
}

void Lexer::expect(std::string_view symbol) {
  if (!accept(symbol)) fail_expected(temporal::excerpt(symbol));
}

bool Lexer::until(std::string_view symbol) {
  if (!at(symbol) && !at(Token::Kind::kEnd)) return true;
  expect(symbol);
  return false;
}

std::string Lexer::take() {
  std::string taken = std::exchange(token_.text, {});
  if (error_) return taken;
  skip_space();
  token_.begin = at_;
  const Token::Kind kind = scan();
  if (!error_) token_.kind = kind;
  return taken;
}

void Lexer::skip_space() {
  while (is_among(peek(), " \t\r\n#"))
    at_ = peek() == '#' ? std::min(text_.find_first_of("\r\n", at_), text_.size()) : at_ + 1;
}

Token::Kind Lexer::scan() {
  using enum Token::Kind;
  if (at_ == text_.size()) return kEnd;
  const char c = peek();
  if (c == '<' && scan_iri()) return kIri;
  if (c == '"' || c == '\'') {
    scan_string();
    return kString;
  }
  const std::size_t sign = is_among(c, "+-") ? 1 : 0;
  if (base::is_digit(peek(sign)) || (peek(sign) == '.' && base::is_digit(peek(sign + 1))))
    return scan_number();
  if (c == ':' || (c != '_' && starts_name(base::decode_utf8(text_.substr(at_)).value)))
    return scan_word();
  ++at_;
  if (c == '?' || c == '$') {
    scan_name(Name::kVariable);
    if (!token_.text.empty()) return kVariable;
  } else if (c == '_' && peek() == ':') {
    ++at_;
    scan_name(Name::kPlain);
    if (token_.text.empty()) fail("expected a blank node label after _:");
    return kBlank;
  } else if (c == '@') {
    while (base::is_alphanumeric(peek()) || peek() == '-') token_.text += text_[at_++];
    if (!rdf::is_valid_language(token_.text)) fail("expected a language tag such as @en or @en-GB");
    return kLanguage;
  }
  token_.text += c;
  if ((is_among(c, "<>!") && peek() == '=') || (is_among(c, "&|^") && peek() == c))
    token_.text += text_[at_++];
  return kSymbol;
}

Token::Kind Lexer::scan_word() {
  scan_name(Name::kPlain);
  if (peek() == ':') {
    token_.text += text_[at_++];
    scan_name(Name::kLocal);
    return Token::Kind::kPrefixed;
  }
  // Unlike a prefix, a keyword ends at a dot or hyphen. The limit bounds what is scanned again.
  constexpr std::size_t kWordBytesMax = 64;
  if (token_.text.size() > kWordBytesMax) fail_expected("a keyword or a prefixed name");
  token_.text.resize(std::min(token_.text.find_first_of(".-"), token_.text.size()));
  at_ = token_.begin + token_.text.size();
  if (token_.text == "a") return Token::Kind::kSymbol;
  token_.text = base::upper_case(token_.text);
  return Token::Kind::kSymbol;
}

void Lexer::scan_name(Name name) {
  const std::size_t begin = at_;
  const bool is_local = name == Name::kLocal;
  std::size_t trailing_dots = 0;
  while (at_ < text_.size()) {
    const auto [c, size] = base::decode_utf8(text_.substr(at_));
    const bool is_inner = is_combining(c) || (name != Name::kVariable && (c == '-' || c == '.'));
    const bool is_local_only = c == ':' || (c == '%' && is_hex(peek(1)) && is_hex(peek(2)));
    if (is_local && c == '\\' && is_among(peek(1), "_~.-!$&'()*+,;=/?#@%")) {
      ++at_;
    } else if (!starts_name(c) && (!is_inner || at_ == begin) && (!is_local || !is_local_only)) {
      break;
    }
    token_.text += text_.substr(at_, size);
    at_ += size;
    trailing_dots = c == '.' ? trailing_dots + 1 : 0;
  }
  at_ -= trailing_dots;
  token_.text.resize(token_.text.size() - trailing_dots);
}

Token::Kind Lexer::scan_number() {
  const auto digits_after = [&](std::size_t skipped) {
    at_ += skipped;
    while (base::is_digit(peek())) ++at_;
  };
  const auto has_exponent = [&](std::size_t ahead) {
    return is_among(peek(ahead), "eE") &&
           base::is_digit(peek(ahead + (is_among(peek(ahead + 1), "+-") ? 2 : 1)));
  };
  Token::Kind kind = Token::Kind::kInteger;
  digits_after(is_among(peek(), "+-") ? 1 : 0);
  if (peek() == '.' && (base::is_digit(peek(1)) || has_exponent(1))) {
    kind = Token::Kind::kDecimal;
    digits_after(1);
  }
  if (has_exponent(0)) {
    kind = Token::Kind::kDouble;
    digits_after(2);
  }
  token_.text = text_.substr(token_.begin, at_ - token_.begin);
  return kind;
}

bool Lexer::scan_iri() {
  std::size_t length = 1;
  while (!ends_iri(peek(length))) ++length;
  if (peek(length) != '>') return false;
  ++at_;
  while (!error_ && peek() != '>') {
    if (peek() == '\\' && is_among(peek(1), "uU")) {
      scan_escape();
    } else {
      token_.text += text_[at_++];
    }
    if (!error_ && (ends_iri(token_.text.back()) || token_.text.back() == '\\'))
      fail("an IRI cannot contain this character; percent-encode it");
  }
  ++at_;
  return true;
}

void Lexer::scan_string() {
  const std::string quote(peek(1) == peek() && peek(2) == peek() ? 3 : 1, peek());
  at_ += quote.size();
  while (!error_ && !text_.substr(at_).starts_with(quote)) {
    if (at_ == text_.size() || (quote.size() == 1 && is_among(peek(), "\r\n"))) {
      fail("the string has no closing quote");
    } else if (peek() == '\\') {
      scan_escape();
    } else {
      token_.text += text_[at_++];
    }
  }
  if (!error_) at_ += quote.size();
}

void Lexer::scan_escape() {
  const auto [code, size] =
      base::decode_escape(std::string_view(text_).substr(at_), "tbnrf\"'\\uU");
  if (size == 0) {
    fail_at(at_, R"(invalid escape sequence; write \\ for a backslash, or \uXXXX for a character)");
    return;
  }
  base::append_utf8(token_.text, code);
  at_ += size;
}

}  // namespace braid::sparql
