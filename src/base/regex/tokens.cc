// SPDX-License-Identifier: Apache-2.0
#include "base/regex/tokens.h"

#include <algorithm>
#include <charconv>

#include "base/util/ascii.h"
#include "base/util/utf8.h"

namespace braid::regex {

std::optional<Token> Tokens::next() {
  while (!is_literal_ && accept(is_quoted_ ? "\\E" : "\\Q")) is_quoted_ = !is_quoted_;
  if (rest_.empty()) return std::nullopt;
  Token token{.text = rest_};
  if (!is_literal_ && !is_quoted_) token.kind = read(token);
  if (token.kind == Token::Kind::kLiteral) skip_character();
  token.text.remove_suffix(rest_.size());
  return token;
}

Token::Kind Tokens::read(Token& token) {
  using enum Token::Kind;
  if (accept_repeat(token)) {
    token.is_lazy = accept("?");
    return kRepeat;
  }
  if (accept("(?P<") || accept("(?<")) {
    skip_past('>');
    return kCapture;
  }
  if (accept("(?")) {
    rest_.remove_prefix(std::min(rest_.find_first_of(":)"), rest_.size()));
    if (accept(")")) return kFlags;
    skip_character();
    return kGroup;
  }
  if (accept("(")) return kCapture;
  if (accept(")")) return kClose;
  if (accept("|")) return kOr;
  if (accept_any("^$") || accept("\\A") || accept("\\z") || accept("\\b") || accept("\\B"))
    return kAnchor;
  if (accept("[")) {
    skip_class();
    return kClass;
  }
  if (rest_[0] != '.' && rest_[0] != '\\') return kLiteral;
  skip_member();
  return kClass;
}

bool Tokens::accept(std::string_view text) { return base::take_prefix(rest_, text); }

bool Tokens::accept_any(std::string_view bytes) {
  if (rest_.empty() || bytes.find(rest_[0]) == std::string_view::npos) return false;
  rest_.remove_prefix(1);
  return true;
}

bool Tokens::accept_count(int& count) {
  const std::string_view digits = rest_.substr(0, rest_.find_first_not_of("0123456789"));
  if (digits.empty() || digits.size() > (digits[0] == '0' ? 1U : 9U)) return false;
  std::from_chars(digits.data(), digits.data() + digits.size(), count);
  return accept(digits);
}

bool Tokens::accept_repeat(Token& token) {
  const std::string_view before = rest_;
  if (rest_[0] == '+') token.count_min = 1;
  if (rest_[0] == '?') token.count_max = 1;
  if (accept_any("*+?")) return true;
  if (accept("{") && accept_count(token.count_min)) {
    if (accept(",}")) return true;
    token.count_max = token.count_min;
    if ((!accept(",") || accept_count(token.count_max)) && accept("}")) return true;
  }
  rest_ = before;  // any other brace is a literal
  return false;
}

void Tokens::skip_past(char last) {
  rest_.remove_prefix(std::min(rest_.find(last), rest_.size()));
  skip_character();
}

void Tokens::skip_character() {
  if (!rest_.empty()) rest_.remove_prefix(std::max<std::size_t>(base::decode_utf8(rest_).size, 1));
}

bool Tokens::skip_member() {
  constexpr std::string_view kOctalDigits = "01234567";
  const bool is_escape = accept("\\");
  if (is_escape && accept_any("dDsSwW")) return false;
  const bool is_property = is_escape && accept_any("pP");
  const bool is_hexadecimal = is_escape && !is_property && accept("x");
  if (is_property) ++properties_;
  if ((is_property || is_hexadecimal) && accept("{")) {
    skip_past('}');
  } else if (is_escape && !is_hexadecimal && accept_any(kOctalDigits)) {
    if (accept_any(kOctalDigits)) accept_any(kOctalDigits);
  } else {
    if (is_hexadecimal) skip_character();
    skip_character();
  }
  return !is_property;
}

void Tokens::skip_class() {
  constexpr std::string_view kLongestName = "^xdigit:]";
  accept("^");
  for (bool is_first = true; !rest_.empty() && (is_first || !accept("]")); is_first = false) {
    if (rest_.starts_with("[:") &&
        rest_.substr(2, kLongestName.size()).find(":]") != std::string_view::npos) {
      skip_past(']');
    } else if (skip_member() && !rest_.starts_with("-]") && accept("-")) {
      skip_member();
    }
  }
}

}  // namespace braid::regex
