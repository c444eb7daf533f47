// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/lexer.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/escapes.h"
#include "base/util/line_ends.h"
#include "base/util/source_span.h"
#include "base/util/utf8.h"
#include "query/lang/cypher/errors.h"

namespace braid::cypher {
namespace {

/// Beyond ASCII, everything outside the main blocks of punctuation and symbols.
bool is_name_part(char32_t code) {
  if (code < 0xC0) {
    return base::is_word_byte(static_cast<char>(code)) || code == 0xAA || code == 0xB5 ||
           code == 0xBA;
  }
  return !(is_space(code) || code == 0xD7 || code == 0xF7 || (code >= 0x2000 && code <= 0x206F) ||
           (code >= 0x2190 && code <= 0x2BFF) || (code >= 0x3001 && code <= 0x3003) ||
           (code >= 0xFE50 && code <= 0xFE6F) || (code >= 0xFF01 && code <= 0xFF0F) ||
           (code >= 0xFF1A && code <= 0xFF20));
}

class Lexer : base::SourceCursor {
 public:
  explicit Lexer(std::string_view text) : SourceCursor(text, {.length = 1}) {}

  Result<std::vector<Token>> run() {
    if (text_.size() > kTextBytesMax) return limit_error(kTextBytesMax, "bytes", here_);
    here_.byte = base::mark_bytes(text_);
    if (const std::size_t end = base::utf8_end(text_); end != text_.size()) {
      skip(end - here_.byte);
      return syntax_error("InvalidUnicodeCharacter", "the statement is not valid UTF-8", here_)
          .with("remedy", "save the file as UTF-8");
    }
    std::vector<Token> tokens;
    do {
      BRAID_TRY(skip_blanks());
      if (tokens.size() > kTokensMax) return limit_error(kTokensMax, "tokens", here_);
      Token& token = tokens.emplace_back();
      token.span = here_;
      if (!at_end()) BRAID_TRY(read(token));
      token.span.length = here_.byte - token.span.byte;
    } while (tokens.back().kind != Token::Kind::end);
    return tokens;
  }

 private:
  void skip_while(bool (*matches)(char32_t)) {
    while (!at_end()) {
      const base::CodePoint next = base::decode_utf8(rest());
      if (!matches(next.value)) return;
      skip(next.size);
    }
  }

  static Error unclosed(std::string_view what, const std::string& closing, SourceSpan span) {
    return syntax_error("UnexpectedSyntax",
                        fmt::format("expected {} to close the {} that starts here", closing, what),
                        span)
        .with("expected", closing);
  }

  Status skip_blanks() {
    for (skip_while(is_space); at(0) == '/'; skip_while(is_space)) {
      if (at(1) == '/') {
        if (const Status checked = base::check_line_comment(text_, here_); !checked) {
          return checked.error()
              .with("class", "SyntaxError")
              .with("reason", "InvalidUnicodeCharacter");
        }
        skip(std::min(base::find_line_end(rest()), rest().size()));
      } else if (at(1) == '*') {
        const std::size_t end = rest().find("*/", 2);
        if (end == std::string_view::npos) return unclosed("comment", "*/", here_);
        skip(end + 2);
      } else {
        break;
      }
    }
    return Unit{};
  }

  /// A typographic dash next to the bracket or head of an arrow, as in text from a web page.
  bool is_arrow_line(base::CodePoint next) const {
    if (next.value < 0x2010 || next.value > 0x2015 || here_.byte == 0) return false;
    const char after = at(next.size);
    return after == '[' || after == '>' || (after == '(' && text_[here_.byte - 1] == ']');
  }

  Status read(Token& token) {
    if (at(0) == '\'' || at(0) == '"' || at(0) == '`') return read_quoted(token);
    const base::CodePoint first = base::decode_utf8(rest());
    if (base::is_digit(at(0)) || (at(0) == '.' && base::is_digit(at(1)))) {
      token.kind = Token::Kind::number;
      skip_number();
    } else if (is_name_part(first.value)) {
      token.kind = Token::Kind::word;
      skip_while(is_name_part);
    } else if (is_arrow_line(first)) {
      token.kind = Token::Kind::symbol;
      token.text = "-";
      skip(first.size);
      return Unit{};
    } else if (first.value < ' ' || first.value > '~') {
      token.span.length = first.size;
      return syntax_error("InvalidUnicodeCharacter",
                          fmt::format("unexpected character U+{:04X}", std::uint32_t{first.value}),
                          token.span)
          .with("remedy", "use ASCII quotes and operators, and put unusual names in backticks");
    } else {
      static constexpr std::string_view kPairs[] = {
          "..", "<>", "!=", "<=", ">=", "=~", "+=", "::", "||"};
      token.kind = Token::Kind::symbol;
      skip(std::ranges::count(kPairs, rest().substr(0, 2)) != 0 ? 2 : 1);
    }
    token.text = text_from(token.span);
    return Unit{};
  }

  /// Includes adjoining letters, so that `12ab` is one invalid number.
  void skip_number() {
    const bool is_hexadecimal = at(1) == 'x' || at(1) == 'X';
    while (base::is_digit(at(0)) || at(0) == '_') skip(1);
    if (at(0) == '.' && base::is_digit(at(1))) skip(1);
    skip_while(is_name_part);
    const char last = text_[here_.byte - 1];
    if (!is_hexadecimal && (last == 'e' || last == 'E') && (at(0) == '-' || at(0) == '+')) {
      skip(1);
      skip_while(is_name_part);
    }
  }

  Status read_quoted(Token& token) {
    const char quote = at(0);
    const bool is_name = quote == '`';
    token.kind = is_name ? Token::Kind::quoted_name : Token::Kind::string;
    skip(1);
    while (!at_end()) {
      if (at(0) == '\\' && !is_name) {
        BRAID_TRY(read_escape(token.text));
        continue;
      }
      if (at(0) == quote) {
        skip(1);
        if (!is_name || at(0) != quote) return Unit{};
      }
      token.text += at(0);
      skip(1);
    }
    return unclosed(is_name ? "name" : "string", std::string(1, quote), token.span);
  }

  Status read_escape(std::string& out) {
    const base::CodePoint escape = base::decode_escape(rest(), "\\'\"`bfnrtuU");
    if (escape.size == 0 && (at(1) == 'u' || at(1) == 'U')) {
      return syntax_error("InvalidUnicodeLiteral",
                          R"(expected a Unicode character as \uXXXX or \UXXXXXXXX)", here_)
          .with("remedy", R"(write a backslash as \\)");
    }
    // Any other backslash stays, which regular expressions such as '\d' rely on.
    base::append_utf8(out, escape.size == 0 ? U'\\' : escape.value);
    skip(escape.size == 0 ? 1 : escape.size);
    return Unit{};
  }
};

void pair_brackets(std::vector<Token>& tokens) {
  std::vector<std::uint32_t> open;
  for (std::uint32_t index = 0; index < tokens.size(); ++index) {
    if (tokens[index].kind != Token::Kind::symbol && !tokens[index].is("WHERE")) continue;
    if (tokens[index].is("||")) continue;
    const char symbol = tokens[index].text.front();
    if (symbol == '(' || symbol == '[' || symbol == '{') open.push_back(index);
    if (open.empty()) continue;
    Token& opening = tokens[open.back()];
    const bool is_separator = symbol == ',' || symbol == '|' || tokens[index].is("WHERE");
    if (is_separator && opening.to_first_separator == 0) {
      opening.to_first_separator = index - open.back();
    }
    if (symbol == '|') opening.to_last_bar = index - open.back();
    if (symbol == ')' || symbol == ']' || symbol == '}') {
      opening.to_closing = index - open.back();
      open.pop_back();
    }
  }
}

Error invalid_number(const Token& token) {
  return syntax_error("InvalidNumberLiteral", cited(token.text) + " is not a valid number",
                      token.span);
}

/// Without each underscore that groups digits, as in 1_000 or 0x_ff.
std::string ungrouped_digits(std::string_view text, bool is_hexadecimal) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool groups = text[at] == '_' && at + 1 < text.size() &&
                        (is_hexadecimal ? text[at + 1] != '_' : base::is_digit(text[at + 1]));
    if (!groups) out += text[at];
  }
  return out;
}

Result<datum::Datum> real_value(const Token& token, const std::string& text, bool is_negative) {
  const char* end = text.data() + text.size();
  double value = 0;
  const auto parsed = std::from_chars(text.data(), end, value);
  if (parsed.ptr != end) return invalid_number(token);
  // With a negative exponent, the number is too small and becomes zero.
  if (parsed.ec != std::errc{} && token.text.find('-') == std::string::npos) {
    return syntax_error("FloatingPointOverflow", cited(token.text) + " does not fit a 64-bit float",
                        token.span);
  }
  return datum::Datum::real(is_negative ? -value : value);
}

}  // namespace

bool is_space(char32_t code) {
  return (code >= 0x09 && code <= 0x0D) || (code >= 0x1C && code <= 0x20) || code == 0xA0 ||
         code == 0x1680 || code == 0x180E || (code >= 0x2000 && code <= 0x200A) || code == 0x2028 ||
         code == 0x2029 || code == 0x202F || code == 0x205F || code == 0x3000 || code == 0xFEFF;
}

bool Token::is(std::string_view spelling) const {
  if (text.size() != spelling.size() || (kind != Kind::word && kind != Kind::symbol)) return false;
  return std::equal(text.begin(), text.end(), spelling.begin(),
                    [](char written, char wanted) { return base::to_upper(written) == wanted; });
}

Result<std::vector<Token>> tokenize(std::string_view text) {
  BRAID_ASSIGN(std::vector<Token> tokens, Lexer(text).run());
  pair_brackets(tokens);
  return tokens;
}

Result<datum::Datum> number_value(const Token& token, bool is_negative) {
  const bool is_hexadecimal = token.text.starts_with("0x") || token.text.starts_with("0X");
  const std::string text = ungrouped_digits(token.text, is_hexadecimal);
  if (!is_hexadecimal && text.find_first_of(".eE") != std::string::npos) {
    return real_value(token, text, is_negative);
  }
  const int radix = is_hexadecimal ? 16 : text.front() == '0' ? 8 : 10;
  const char* start = text.data() + (is_hexadecimal || text.starts_with("0o") ? 2 : 0);
  const char* end = text.data() + text.size();
  std::uint64_t magnitude = 0;
  const auto parsed = std::from_chars(start, end, magnitude, radix);
  if (start == end || parsed.ptr != end) {
    if (radix != 8) return invalid_number(token);
    return invalid_number(token).with("remedy", "remove the leading 0, which makes it octal");
  }
  if (parsed.ec != std::errc{} || magnitude > std::uint64_t{INT64_MAX} + (is_negative ? 1U : 0U)) {
    return syntax_error("IntegerOverflow", cited(text) + " does not fit a 64-bit integer",
                        token.span);
  }
  return datum::Datum::integer(static_cast<std::int64_t>(is_negative ? 0 - magnitude : magnitude));
}

}  // namespace braid::cypher
