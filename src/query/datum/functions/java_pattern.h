// SPDX-License-Identifier: Apache-2.0
// The regular expressions of Cypher, which are those of java.util.regex. They are translated for
// RE2, which takes linear time. What it cannot do as Java does is refused.
// Two things are read as RE2 reads them, because released programs rely on them: `(?i)` covers all
// letters, and `[[:alpha:]]` is a POSIX class.
// Layer: datum. Threads: immutable.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::regex {
class Regex;
}

namespace braid::functions {

class JavaPattern {
 public:
  /// Requires: valid UTF-8. Errors: `type_error`, `resource_limit`.
  static Result<JavaPattern> compile(std::string_view source);

  const std::string& source() const { return source_; }
  /// Of the whole text. `type_error` if that depends on an anchor at a line end which RE2 does not
  /// treat as Java does.
  /// An error of `poll` ends the match.
  Result<bool> matches(std::string_view text, const std::function<Status()>& poll = {}) const;
  /// The same error for find().
  Status check_searchable(std::string_view text) const;
  /// The first match from this byte on, then its groups; empty if there is none. A group that took
  /// no part in the match has no data.
  Result<std::vector<std::string_view>> find(std::string_view text, std::size_t from,
                                             const std::function<Status()>& poll) const;

  /// The anchors that RE2 cannot test in every text.
  struct Anchors {
    /// `$` or `\Z` with more to match after it, which Java finds before a final line end.
    bool has_inner_end = false;
    /// Multiline anchors inside the pattern. RE2 knows only `\n` as a line end.
    bool has_inner_line_start = false;
    bool has_inner_line_end = false;
    /// A multiline `^` that can be last. Java does not find it at the end of the text.
    bool has_last_line_start = false;
    /// Anywhere in the pattern.
    bool has_end = false;
    bool has_line_anchor = false;
    /// `\G`, which equals `\A` only in the first match.
    bool has_match_end = false;
  };

 private:
  Error untestable_anchor() const;

  std::string source_;
  std::shared_ptr<const regex::Regex> program_;
  /// Set if the pattern has such anchors: it matches as if they held everywhere.
  std::shared_ptr<const regex::Regex> unanchored_;
  Anchors anchors_;
};

}  // namespace braid::functions
