// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/text_reader.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <system_error>
#include <utility>

#include <fmt/format.h>

namespace braid::ir {
namespace {

bool is_blank(char c) { return c == ' ' || c == '\n' || c == '\t' || c == '\r'; }
bool is_atom(char c) { return !is_blank(c) && c != '(' && c != ')' && c != '"'; }

std::optional<char> hexadecimal(std::string_view digits) {
  unsigned value = 0;
  const char* const end = digits.data() + digits.size();
  const auto read = std::from_chars(digits.data(), end, value, 16);
  if (digits.size() != 2 || read.ec != std::errc{} || read.ptr != end) return std::nullopt;
  return static_cast<char>(value);
}

class Cutter {
 public:
  explicit Cutter(std::string_view text) : text_(text) {}

  Result<std::vector<TextToken>> run() {
    std::vector<TextToken> tokens;
    do {
      while (!at_end() && is_blank(text_[here_.byte])) advance();
      BRAID_ASSIGN(TextToken token, cut());
      tokens.push_back(std::move(token));
    } while (tokens.back().kind != TextToken::Kind::end);
    return tokens;
  }

 private:
  bool at_end() const { return here_.byte >= text_.size(); }
  void advance() {
    const char c = text_[here_.byte++];
    if (c == '\n') {
      ++here_.line;
      here_.column = 1;
    } else if ((static_cast<unsigned char>(c) & 0xC0U) != 0x80U) {
      ++here_.column;
    }
  }

  Result<TextToken> cut() {
    TextToken token{TextToken::Kind::end, {}, here_};
    if (at_end()) return token;
    const char first = text_[here_.byte];
    if (first == '"') {
      token.kind = TextToken::Kind::string;
      BRAID_ASSIGN(token.text, cut_string());
    } else if (first == '(' || first == ')') {
      token.kind = first == '(' ? TextToken::Kind::open : TextToken::Kind::close;
      advance();
    } else {
      token.kind = TextToken::Kind::atom;
      while (!at_end() && is_atom(text_[here_.byte])) advance();
      token.text = text_.substr(token.span.byte, here_.byte - token.span.byte);
    }
    token.span.length = here_.byte - token.span.byte;
    return token;
  }

  Result<std::string> cut_string() {
    const SourceSpan start = here_;
    std::string out;
    advance();
    while (!at_end()) {
      const char c = text_[here_.byte];
      if (c == '\\') {
        BRAID_ASSIGN(const char escaped, cut_escape());
        out += escaped;
        continue;
      }
      advance();
      if (c == '"') return out;
      out += c;
    }
    return Error(ErrorCode::parse_error, "this string is never closed").at(start);
  }

  Result<char> cut_escape() {
    const SourceSpan start = here_;
    const std::string_view rest = text_.substr(here_.byte + 1);
    advance();
    std::optional<char> out;
    std::size_t length = 1;
    if (rest.starts_with('"') || rest.starts_with('\\')) out = rest.front();
    if (rest.starts_with('n')) out = '\n';
    if (rest.starts_with('x')) {
      out = hexadecimal(rest.substr(1, 2));
      length = 3;
    }
    if (!out) {
      return Error(ErrorCode::parse_error, R"(not an escape; expected \" \\ \n or \xHH)").at(start);
    }
    while (length-- > 0) advance();
    return *out;
  }

  std::string_view text_;
  SourceSpan here_;
};

}  // namespace

Result<TextReader> TextReader::make(std::string_view text) {
  BRAID_ASSIGN(std::vector<TextToken> tokens, Cutter(text).run());
  return TextReader(std::move(tokens));
}

const TextToken& TextReader::peek(std::size_t ahead) const {
  return tokens_[std::min(index_ + ahead, tokens_.size() - 1)];
}

const TextToken& TextReader::take() {
  const TextToken& token = peek();
  if (token.kind != Kind::end) ++index_;
  return token;
}

bool TextReader::is_part(std::string_view word) const {
  return is(Kind::open) && peek(1).kind == Kind::atom && peek(1).text == word;
}

bool TextReader::take_part(std::string_view word) {
  if (!is_part(word)) return false;
  index_ += 2;
  return true;
}

Error TextReader::unexpected(std::string_view expected) const {
  return Error(ErrorCode::parse_error, fmt::format("expected {}", expected))
      .with("expected", std::string(expected))
      .at(peek().span);
}

Result<std::string> TextReader::expect(Kind kind, std::string_view expected) {
  if (!is(kind)) return unexpected(expected);
  return take().text;
}

Status TextReader::expect_close() {
  if (!is(Kind::close)) return unexpected(")");
  take();
  return Unit{};
}

Status TextReader::expect_part(std::string_view word) {
  if (take_part(word)) return Unit{};
  return unexpected(fmt::format("({} …)", word));
}

Result<std::uint64_t> TextReader::expect_number() {
  const std::string& text = peek().text;
  std::uint64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_whole = read.ec == std::errc{} && read.ptr == text.data() + text.size();
  if (!is(Kind::atom) || !is_whole) return unexpected("a number");
  take();
  return number;
}

}  // namespace braid::ir
