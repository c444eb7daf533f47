// SPDX-License-Identifier: Apache-2.0
// Finds the statements of a text, which semicolons separate.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "braid/error.h"
#include "braid/query_types.h"

namespace braid::engine {

/// The text may grow by whole lines. The scanner knows only quotes, comments and brackets, and
/// leaves all errors to the parser.
class ScriptScanner {
 public:
  explicit ScriptScanner(Language language) : language_(language) {}

  /// `text` begins with the text of the previous call. Returns its size, or the position of the
  /// semicolon at which it was told to stop.
  std::size_t scan(std::string_view text, bool stops_at_semicolon = false);

  /// Without semicolons, surrounding comments and empty statements. The last one may be unfinished.
  std::vector<SourceSpan> statements() const;
  bool is_empty() const { return finished_.empty() && is_terminated(); }
  /// Whether a string, quoted name, comment or bracket is open.
  bool is_nested() const { return !closing_.empty() || comments_ > 0 || depth_ > 0; }
  /// Whether every statement has its semicolon.
  bool is_terminated() const { return comments_ == 0 && current_.length == 0; }

 private:
  void scan_comment(std::string_view text);
  void scan_quoted(std::string_view text);
  void scan_token(std::string_view text);
  bool is_at_line_comment(std::string_view text) const;
  void advance(std::string_view text, std::size_t bytes);
  void extend_statement(std::string_view text, std::size_t bytes);

  Language language_;
  std::vector<SourceSpan> finished_;
  SourceSpan current_;
  SourceSpan here_;
  SourceSpan comment_start_;
  /// What ends the open string or quoted name.
  std::string closing_;
  bool has_escapes_ = false;
  /// Open block comments. Only SQL nests them.
  int comments_ = 0;
  int depth_ = 0;
};

/// The text without the blanks, comments and semicolons around it, which do not change its meaning.
std::string_view trimmed(std::string_view text, Language language);

}  // namespace braid::engine
