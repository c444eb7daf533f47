// SPDX-License-Identifier: Apache-2.0
#include "query/lang/graphql/lexer.h"

#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/escapes.h"
#include "base/util/source_span.h"
#include "base/util/utf8.h"

namespace braid::graphql {
namespace {

constexpr std::string_view kBlockQuote = R"(""")";

/// Removes the common indentation, and the blank lines at both ends.
std::string dedent(std::string_view text) {
  const auto for_each_line = [text](const auto& visit) {
    for (std::size_t start = 0; start <= text.size();) {
      const std::string_view line = text.substr(start, text.find('\n', start) - start);
      visit(line, start == 0, line.find_first_not_of(" \t"));
      start += line.size() + 1;
    }
  };
  std::size_t common = std::string::npos;
  for_each_line([&](std::string_view, bool is_first, std::size_t indent) {
    if (!is_first) common = std::min(common, indent);
  });
  std::string out;
  std::size_t end = 0;
  for_each_line([&](std::string_view line, bool is_first, std::size_t indent) {
    if (out.empty() && indent == std::string::npos) return;
    out += line.substr(is_first ? 0 : std::min(common, line.size()));
    if (indent != std::string::npos) end = out.size();
    out += '\n';
  });
  out.resize(end);
  return out;
}

class Lexer : base::SourceCursor {
 public:
  explicit Lexer(std::string_view text) : SourceCursor(text) {}

  Status check_encoding() {
    const std::size_t end = base::utf8_end(text_);
    if (end == text_.size()) return Unit{};
    skip(end);
    return error("the document is not valid UTF-8");
  }

  Result<Token> next() {
    skip_ignored();
    Token token;
    token.span = here_;
    if (at_end()) return token;
    if (at(0) == '"' || at(0) == '-' || base::is_digit(at(0))) {
      token.kind = Token::Kind::kScalar;
      BRAID_ASSIGN(token.value, take(kBlockQuote) ? block() : take("\"") ? quoted() : number());
    } else if (base::is_word_byte(at(0))) {
      token.kind = Token::Kind::kName;
      skip_bytes(base::is_word_byte);
    } else if (take("...") || take_any("!$&():=@[]{|}")) {
      token.kind = Token::Kind::kPunctuator;
    } else {
      return error(at(0) == '\'' ? "write strings in double quotes" : "unexpected character");
    }
    token.span = from(token.span);
    token.text = text_from(token.span);
    return token;
  }

 private:
  bool is_line_end() const { return at_end() || at(0) == '\n' || at(0) == '\r'; }

  Error error(const char* message) const {
    return Error(ErrorCode::parse_error, message)
        .at({here_.line, here_.column, here_.byte, at_end() ? 0U : 1U});
  }

  bool take(std::string_view prefix) {
    if (!rest().starts_with(prefix)) return false;
    skip(prefix.size());
    return true;
  }

  bool take_any(std::string_view characters) {
    if (characters.find(at(0)) == std::string_view::npos) return false;
    skip(1);
    return true;
  }

  void skip_ignored() {
    while (true) {
      if (take_any(" \t\r\n,") || take(base::kByteOrderMark)) continue;
      if (at(0) != '#') return;
      while (!is_line_end()) skip(1);
    }
  }

  Status digits() {
    if (!base::is_digit(at(0))) return error("expected a digit");
    skip_bytes(base::is_digit);
    return Unit{};
  }

  Result<Value> number() {
    const std::size_t start = here_.byte;
    take("-");
    if (!take("0")) BRAID_TRY(digits());
    if (take(".")) BRAID_TRY(digits());
    if (take_any("eE")) {
      take_any("+-");
      BRAID_TRY(digits());
    }
    if (base::is_word_byte(at(0)) || at(0) == '.') return error("unexpected character in a number");
    const std::string_view written = text_.substr(start, here_.byte - start);
    if (Value whole = parse_integer(written); !whole.is_null()) return whole;
    if (const auto real = base::parse_number<double>(written)) return Value(*real);
    return error("the number is out of range");
  }

  Result<Value> quoted() {
    std::string out;
    while (!take("\"")) {
      if (is_line_end()) return error("the string has no closing quote on its line");
      if (at(0) == '\\') {
        const base::CodePoint escape = base::decode_escape(rest());
        if (escape.size == 0) return error("unknown escape sequence, or half of a surrogate pair");
        base::append_utf8(out, escape.value);
        skip(escape.size);
      } else {
        out += at(0);
        skip(1);
      }
    }
    return Value(std::move(out));
  }

  Result<Value> block() {
    std::string out;
    while (!take(kBlockQuote)) {
      if (at_end()) return error("the block string has no closing quotes");
      if (take(R"(\""")")) {
        out += kBlockQuote;
      } else if (take("\r\n") || take("\r")) {
        out += '\n';
      } else {
        out += at(0);
        skip(1);
      }
    }
    return Value(dedent(out));
  }
};

}  // namespace

Value parse_integer(std::string_view text) {
  if (const auto small = base::parse_number<std::int64_t>(text)) return *small;
  if (const auto large = base::parse_number<std::uint64_t>(text)) return *large;
  return {};
}

Result<std::vector<Token>> tokenize(std::string_view text) {
  if (text.size() > kTextBytesMax) return over_limit("bytes", kTextBytesMax);
  Lexer lexer(text);
  BRAID_TRY(lexer.check_encoding());
  std::vector<Token> tokens;
  std::size_t depth = 0;
  while (tokens.empty() || tokens.back().kind != Token::Kind::kEnd) {
    if (tokens.size() > kTokensMax) return over_limit("tokens", kTokensMax);
    BRAID_ASSIGN(Token token, lexer.next());
    if (token.text == "{" || token.text == "[") ++depth;
    if ((token.text == "}" || token.text == "]") && depth > 0) --depth;
    if (depth > kNestingMax) return over_limit("nesting", kNestingMax).at(token.span);
    if (token.kind == Token::Kind::kName && token.text.size() > kNameBytesMax)
      return over_limit("name_bytes", kNameBytesMax).at(token.span);
    tokens.push_back(std::move(token));
  }
  return tokens;
}

}  // namespace braid::graphql
