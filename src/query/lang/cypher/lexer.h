// SPDX-License-Identifier: Apache-2.0
// Splits a statement into tokens and pairs its brackets.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "query/datum/datum.h"

namespace braid::cypher {

struct Token {
  enum class Kind : std::uint8_t { end, word, quoted_name, number, string, symbol };
  Kind kind = Kind::end;
  /// Without quotes and escapes.
  std::string text;
  SourceSpan span;

  // Of an opening bracket. With these the parser tells patterns, comprehensions and lists apart
  // without backtracking. Distances count tokens, and are 0 if there is no such token.
  std::uint32_t to_closing = 0;
  /// To the last `|` that is directly inside the brackets.
  std::uint32_t to_last_bar = 0;
  /// To the first `,`, `|` or WHERE that is directly inside them.
  std::uint32_t to_first_separator = 0;

  bool is_name() const { return kind == Kind::word || kind == Kind::quoted_name; }
  /// `spelling` is a symbol, or a keyword in upper case.
  bool is(std::string_view spelling) const;
};

bool is_space(char32_t code);

/// The last token is Kind::end.
Result<std::vector<Token>> tokenize(std::string_view text);

/// Validates and converts a number token.
Result<datum::Datum> number_value(const Token& token, bool is_negative);

}  // namespace braid::cypher
