// SPDX-License-Identifier: Apache-2.0
// Query text with any number of statements that are separated by semicolons.
// Layer: operations. Threads: one thread.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "braid/query_types.h"
#include "braid/result.h"

namespace braid::ops {

/// Finds the statements of a text that may grow by whole lines. It knows only quotes, comments and
/// brackets, and leaves all errors to the parser.
class ScriptScanner {
 public:
  explicit ScriptScanner(Language language = Language::kCypher) : language_(language) {}

  /// `text` begins with the text of the previous call.
  void scan(std::string_view text);

  /// Without semicolons, surrounding comments and empty statements. The last one may be unfinished.
  std::vector<SourceSpan> statements() const;
  /// Whether a string, quoted name, comment or bracket is open.
  bool is_nested() const { return !closing_.empty() || depth_ > 0; }
  /// Whether every statement has its semicolon.
  bool is_terminated() const { return closing_.empty() && current_.length == 0; }

 private:
  bool is_at_line_comment(std::string_view text) const;
  void advance(std::string_view text, std::size_t bytes);
  void extend_statement(std::string_view text, std::size_t bytes);

  Language language_;
  std::vector<SourceSpan> finished_;
  SourceSpan current_;
  SourceSpan here_;
  SourceSpan comment_start_;
  /// What ends the open string, quoted name or block comment.
  std::string_view closing_;
  int depth_ = 0;
};

/// Fails for a text that is not UTF-8.
Result<std::vector<SourceSpan>> split_script(std::string_view text,
                                             Language language = Language::kCypher);

/// Moves the position of an error in one statement to its position in the script.
Error placed_in_script(const Error& error, const SourceSpan& statement);

/// Whether a statement can begin with this word.
bool is_cypher_keyword(std::string_view word);

struct StatementShape {
  bool writes = false;
  bool ends_in_return = false;
};
/// Checks the syntax of one statement.
Result<StatementShape> inspect_cypher(std::string_view statement);
/// For any language but .gq.
Result<bool> statement_writes(std::string_view statement, Language language);

}  // namespace braid::ops
