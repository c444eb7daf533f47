// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/shell/statement.h"

#include <algorithm>

#include "engine/statements/language.h"
#include "engine/statements/script.h"
#include "query/lang/cypher/lexer.h"
#include "query/lang/gq/lexer.h"

namespace braid::cli {
namespace {

/// Whether a line begins with a word that continues no complete statement of .gq.
bool begins_anew(std::string_view line) {
  constexpr std::string_view kWords[] = {
      "BRANCH",   "CALL",    "CREATE", "CYPHER",  "DROP",    "FOR",    "LET",    "LOAD",
      "SHOW",     "WHEN",    "DELETE", "EXPLAIN", "FOREACH", "INSERT", "MATCH",  "MERGE",
      "OPTIONAL", "PROFILE", "QUERY",  "RETURN",  "SELECT",  "UNWIND", "UPDATE", "WITH"};
  const cypher::Token first{cypher::Token::Kind::word, std::string(gq::first_token(line)), {}};
  return std::ranges::any_of(kWords, [&](std::string_view word) { return first.is(word); });
}

}  // namespace

Language Statement::choose_language() const {
  if (!stated_) {
    // A comment alone is in a language that has it.
    const Language found = engine::detect_language(text_, usual_);
    if (lines_ > 1 || found != usual_) return found;
    if (text_.starts_with("--")) return Language::kSql;
    return text_.starts_with('#') ? Language::kSparql : found;
  }
  const std::string_view first = gq::first_token(text_);
  const bool is_gq = first == "branch" || (first == "query" && stated_ != Language::kGraphql);
  return is_gq ? Language::kGq : *stated_;
}

std::size_t Statement::add(std::string_view line) {
  // Later lines do not decide the language, so that a long statement is not read again and again.
  constexpr std::size_t kDecidingLines = 64;
  const std::size_t begin = text_.size();
  text_.append(line).append("\n");
  if (++lines_ <= kDecidingLines) {
    const Language before = std::exchange(language_, choose_language());
    if (language_ != before) scanner_ = engine::ScriptScanner(language_);
  }
  const std::size_t end = scanner_.scan(text_, /*stops_at_semicolon=*/language_ == Language::kGq);
  if (end == text_.size() || end < begin) return line.size();
  text_.resize(end);
  text_ += '\n';
  return end - begin + 1;
}

// Running a statement as soon as it is complete would run `delete … where a = 1` before the next
// line adds `and b = 2`.
bool Statement::ends_before(std::string_view line) const {
  if (is_empty()) return false;
  const bool is_command = line.starts_with('.') || line.starts_with('\\');
  if (language_ != Language::kGq) return is_command && !scanner_.is_nested();
  const bool is_blank = line.find_first_not_of(" \t") == std::string_view::npos;
  return (is_blank || is_command || begins_anew(line)) && is_complete();
}

bool Statement::is_complete() const {
  if (is_terminated()) return true;
  if (language_ == Language::kCypher && lines_ == 1) {
    const auto shape = engine::inspect_cypher(text_);
    return shape && shape->ends_in_return;
  }
  if (language_ != Language::kGq) return false;
  if (text_.size() > gq::kTextBytesMax) return true;  // the parser says so
  if (scanner_.is_nested()) return false;
  const auto script = engine::Script::of({text_, {}, language_}, {});
  const Result<bool> parsed = script->writes(0);
  if (parsed || parsed.error().code() != ErrorCode::parse_error) return true;
  const std::optional<SourceSpan> span = script->placed(parsed.error(), 0).span();
  return !span || span->byte <= text_.find_last_not_of(" \t\r\n");
}

bool Statement::writes() const {
  const std::string whole = text();
  const auto script = engine::Script::of({whole, {}, language_}, {});
  for (std::size_t i = 0; script && i < script->size(); ++i) {
    if (const Result<bool> found = script->writes(i); found && *found) return true;
  }
  return false;
}

std::string Statement::text() const {
  // These take the whole text as one request, whose last semicolon only ends the input.
  if (!is_terminated() || (language_ != Language::kGraphql && language_ != Language::kSparql))
    return text_;
  const SourceSpan last = scanner_.statements().back();
  return text_.substr(0, last.byte + last.length);
}

Parameters Statement::parameters(const Parameters& available) const {
  if (language_ != Language::kGq || available.empty()) return available;
  Parameters used;
  const auto tokens = gq::tokenize(text_);
  if (!tokens) return used;
  for (const gq::Token& token : *tokens) {
    if (token.kind != gq::TokenKind::variable) continue;
    const auto found = available.find(text_.substr(token.span.byte + 1, token.span.length - 1));
    if (found != available.end()) used.insert(*found);
  }
  return used;
}

}  // namespace braid::cli
