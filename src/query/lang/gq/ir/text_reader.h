// SPDX-License-Identifier: Apache-2.0
// The words of the printed form: brackets, strings and atoms, each with its place. Internal to the
// layer.
// Layer: ir.
// Threads: one thread at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::ir {

struct TextToken {
  enum class Kind : std::uint8_t { open, close, string, atom, end };
  Kind kind = Kind::end;
  /// Of a string without quotes and escapes.
  std::string text;
  SourceSpan span;
};

class TextReader {
 public:
  using Kind = TextToken::Kind;

  /// Errors: parse_error.
  static Result<TextReader> make(std::string_view text);

  const TextToken& peek(std::size_t ahead = 0) const;
  /// The present token, then moves on; stays at the end.
  const TextToken& take();
  bool is(Kind kind) const { return peek().kind == kind; }
  /// Whether `(word` comes next.
  bool is_part(std::string_view word) const;
  /// Consumes `(word` if it comes next.
  bool take_part(std::string_view word);

  /// Errors: parse_error at the present token.
  Error unexpected(std::string_view expected) const;
  Result<std::string> expect(Kind kind, std::string_view expected);
  Status expect_close();
  Status expect_part(std::string_view word);
  Result<std::uint64_t> expect_number();

 private:
  explicit TextReader(std::vector<TextToken> tokens) : tokens_(std::move(tokens)) {}

  std::vector<TextToken> tokens_;
  std::size_t index_ = 0;
};

}  // namespace braid::ir
