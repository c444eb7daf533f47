// SPDX-License-Identifier: Apache-2.0
// Splits a GraphQL document into tokens.
// Layer: graphql. Threads: pure functions.
#pragma once

#include "query/lang/graphql/syntax.h"

namespace braid::graphql {

struct Token {
  enum class Kind : std::uint8_t { kEnd, kPunctuator, kName, kScalar };
  Kind kind = Kind::kEnd;
  std::string_view text;
  /// Of a number or a string.
  Value value;
  SourceSpan span;
};

/// An int64_t if it fits, otherwise a uint64_t, otherwise null.
Value parse_integer(std::string_view text);
/// The last token is kEnd. Brackets nest at most kNestingMax deep.
Result<std::vector<Token>> tokenize(std::string_view text);

}  // namespace braid::graphql
