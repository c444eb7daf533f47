// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/cypher_script.h"

#include <algorithm>
#include <utility>

#include "base/util/line_ends.h"
#include "base/util/utf8.h"
#include "engine/statements/front_end.h"
#include "query/lang/cypher/parser.h"

namespace braid::ops {
namespace {

constexpr std::string_view kCommentEnd = "*/";

/// The size of the white space character at the start of `text`, or 0.
std::size_t blank_bytes(std::string_view text) {
  const auto [code, size] = base::decode_utf8(text);
  return cypher::is_space(code) ? size : 0;
}

}  // namespace

void ScriptScanner::advance(std::string_view text, std::size_t bytes) {
  for (; bytes > 0 && here_.byte < text.size(); --bytes, ++here_.byte) {
    if (base::ends_line(text, here_.byte)) {
      ++here_.line;
      here_.column = 1;
    } else if ((static_cast<unsigned char>(text[here_.byte]) & 0xC0U) != 0x80U) {
      ++here_.column;
    }
  }
}

void ScriptScanner::extend_statement(std::string_view text, std::size_t bytes) {
  if (current_.length == 0) current_ = here_;
  advance(text, bytes);
  current_.length = here_.byte - current_.byte;
}

bool ScriptScanner::is_at_line_comment(std::string_view text) const {
  const std::string_view rest = text.substr(here_.byte);
  if (language_ == Language::kCypher) return rest.starts_with("//");
  if (language_ == Language::kSql) return rest.starts_with("--");
  // An IRI may contain # too.
  return rest.front() == '#' && (here_.column == 1 || text[here_.byte - 1] == ' ');
}

void ScriptScanner::scan(std::string_view text) {
  const bool is_sql = language_ == Language::kSql;
  constexpr std::string_view kQuotes = "'\"`";
  if (here_.byte == 0 && text.starts_with("\xEF\xBB\xBF")) here_.byte = 3;
  while (here_.byte < text.size()) {
    const std::string_view rest = text.substr(here_.byte);
    const char c = rest.front();
    if (closing_ == kCommentEnd) {
      if (rest.starts_with(closing_)) closing_ = {};
      advance(text, closing_.empty() ? 2 : 1);
    } else if (!closing_.empty()) {
      extend_statement(text, c == '\\' && closing_ != "`" && !is_sql ? 2 : 1);
      if (c == closing_.front()) closing_ = {};
    } else if (is_at_line_comment(text)) {
      // A comment that the lexer rejects stays in the statement, so that it is reported.
      if (base::check_line_comment(text, here_)) {
        advance(text, base::find_line_end(rest));
      } else {
        extend_statement(text, base::find_line_end(rest));
      }
    } else if (rest.starts_with("/*")) {
      closing_ = kCommentEnd;
      comment_start_ = here_;
      advance(text, 2);
    } else if (const std::size_t blank = blank_bytes(rest); blank > 0) {
      advance(text, blank);
    } else if (c == ';' && (depth_ <= 0 || language_ != Language::kSparql)) {
      if (current_.length > 0) finished_.push_back(std::exchange(current_, {}));
      depth_ = 0;
      advance(text, 1);
    } else {
      if (const auto at = kQuotes.find(c); at != std::string_view::npos)
        closing_ = kQuotes.substr(at, 1);
      if (c == '(' || c == '[' || c == '{') ++depth_;
      if (c == ')' || c == ']' || c == '}') --depth_;
      extend_statement(text, 1);
    }
  }
}

std::vector<SourceSpan> ScriptScanner::statements() const {
  std::vector<SourceSpan> all = finished_;
  if (is_terminated()) return all;
  SourceSpan& last = all.emplace_back(current_.length > 0 ? current_ : comment_start_);
  if (closing_ == kCommentEnd) last.length = here_.byte - last.byte;  // for the parser to report
  return all;
}

Result<std::vector<SourceSpan>> split_script(std::string_view text, Language language) {
  if (base::utf8_end(text) != text.size()) BRAID_TRY(cypher::tokenize(text));
  ScriptScanner scanner(language);
  scanner.scan(text);
  return scanner.statements();
}

Error placed_in_script(const Error& error, const SourceSpan& statement) {
  if (!error.span()) return error;
  SourceSpan span = *error.span();
  if (span.line == 1) span.column += statement.column - 1;
  span.line += statement.line - 1;
  span.byte += statement.byte;
  return error.at(span);
}

bool is_cypher_keyword(std::string_view word) {
  constexpr std::string_view kKeywords[] = {"CALL",   "CREATE", "EXPLAIN",  "FOREACH",
                                            "MATCH",  "MERGE",  "OPTIONAL", "PROFILE",
                                            "RETURN", "UNWIND", "WITH"};
  const cypher::Token token{cypher::Token::Kind::word, std::string(word), {}};
  return std::ranges::any_of(kKeywords,
                             [&](std::string_view keyword) { return token.is(keyword); });
}

Result<StatementShape> inspect_cypher(std::string_view statement) {
  BRAID_ASSIGN(auto tokens, cypher::tokenize(statement));
  cypher::SyntaxTree tree;
  BRAID_TRY(cypher::Parser(statement, std::move(tokens), tree).parse_statement());
  if (tree.root == nullptr) return StatementShape{.writes = true};
  StatementShape shape;
  shape.ends_in_return = tree.root->branches.back().back().kind == cypher::Clause::Kind::returning;
  if (tree.mode == algebra::Statement::Mode::explain) return shape;
  for (const cypher::Query& query : tree.queries) {
    for (const cypher::Clauses& clauses : query.branches) {
      shape.writes = shape.writes || std::ranges::any_of(clauses, &cypher::Clause::writes);
    }
  }
  return shape;
}

Result<bool> statement_writes(std::string_view statement, Language language) {
  if (engine::uses_front_end(language)) return engine::front_end_writes({statement, {}, language});
  BRAID_ASSIGN(const StatementShape shape, inspect_cypher(statement));
  return shape.writes;
}

}  // namespace braid::ops
