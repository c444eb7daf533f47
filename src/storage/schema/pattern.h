// SPDX-License-Identifier: Apache-2.0
// A compiled regular expression of RE2 syntax (https://github.com/google/re2/wiki/Syntax): time
// linear in the text, whatever the pattern.
// Layer: schema.
// Threads: immutable; any thread may match; copies share the compiled form.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "braid/result.h"

namespace braid::schema {

class Pattern {
 public:
  /// Errors: type_error, with RE2's own words, when the pattern does not compile;
  /// resource_limit when that would take too long.
  static Result<Pattern> compile(std::string_view pattern);
  /// For a pattern that compile() has accepted before. It is compiled when it is first matched,
  /// which takes tens of milliseconds for repeated Unicode classes.
  static Pattern deferred(std::string_view pattern);

  /// Whether the pattern is found anywhere in `text`; write ^…$ to match all of it.
  bool matches(std::string_view text) const;
  /// The same, but an error of `poll` ends a long search.
  Result<bool> matches(std::string_view text, const std::function<Status()>& poll) const;
  /// An estimate. Requires: compile() made this pattern.
  std::uint64_t compile_cost_us() const;
  const std::string& text() const;

 private:
  struct Compiled;
  explicit Pattern(std::shared_ptr<const Compiled> compiled) : compiled_(std::move(compiled)) {}
  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace braid::schema
