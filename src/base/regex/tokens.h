// SPDX-License-Identifier: Apache-2.0
// Splits a pattern in RE2's syntax into tokens. Those of an invalid pattern are unspecified.
// Layer: regex. Threads: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace braid::regex {

inline constexpr int kUnbounded = -1;

struct Token {
  enum class Kind : std::uint8_t {
    kLiteral,  ///< one character
    kClass,    ///< a class, a dot or an escape: it matches one character
    kAnchor,
    kRepeat,
    kOr,
    kFlags,  ///< `(?i)`
    kGroup,  ///< `(?i:`
    kCapture,
    kClose,
  };
  Kind kind = Kind::kLiteral;
  std::string_view text;
  int count_min = 0;
  int count_max = kUnbounded;
  bool is_lazy = false;
};

class Tokens {
 public:
  Tokens(std::string_view pattern, bool is_literal) : rest_(pattern), is_literal_(is_literal) {}

  std::optional<Token> next();
  /// How many Unicode properties, such as `\pL`, have been read.
  std::uint64_t properties() const { return properties_; }

 private:
  Token::Kind read(Token& token);
  bool accept(std::string_view text);
  bool accept_any(std::string_view bytes);
  bool accept_count(int& count);
  bool accept_repeat(Token& token);
  void skip_past(char last);
  void skip_character();
  /// A character or an escape. True if it can begin a range.
  bool skip_member();
  void skip_class();

  std::string_view rest_;
  bool is_literal_;
  bool is_quoted_ = false;
  std::uint64_t properties_ = 0;
};

}  // namespace braid::regex
