// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/statement.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/util/ascii.h"
#include "engine/statements/script.h"
#include "query/lang/cypher/lexer.h"
#include "query/lang/cypher/schema_command.h"

namespace braid::bolt {
namespace {

constexpr std::string_view kIntegerIds = "CYPHER id=integer\n";

bool calls_id(std::span<const cypher::Token> tokens) {
  const auto is_call = [](const cypher::Token& name, const cypher::Token& next) {
    return next.is("(") && name.is_name() && net::lower_case(name.text) == "id";
  };
  return std::ranges::adjacent_find(tokens, is_call) != tokens.end();
}

bool calls_schema_graph(std::span<const cypher::Token> tokens) {
  for (std::size_t i = 0; i + 5 < tokens.size(); ++i) {
    if (!tokens[i].is("CALL") || !tokens[i + 4].is(".")) continue;
    const cypher::Token& name = tokens[i + 5];
    if (name.is("VISUALIZATION") ||
        (tokens[i + 3].is("META") &&
         (name.is("GRAPH") || name.is("GRAPHSAMPLE") || name.is("SUBGRAPH"))))
      return true;
  }
  return false;
}

bool may_name_guard(const cypher::Token& token) {
  if (token.is("TERMINATE")) return true;
  return token.is_name() && net::lower_case(token.text).find("validate") != std::string::npos;
}

/// Null unless the keyword is among the prefixes, such as `CYPHER 5 runtime=slotted`.
const cypher::Token* find_prefix(std::span<const cypher::Token> tokens, std::string_view keyword) {
  for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
    if (tokens[i].is(keyword)) return &tokens[i];
    if (tokens[i + 1].is("=")) {
      i += 2;
    } else if (!tokens[i].is("CYPHER") && tokens[i].kind != cypher::Token::Kind::number) {
      break;
    }
  }
  return nullptr;
}

}  // namespace

Result<Statement> Statement::inspect(std::string_view sent) {
  BRAID_ASSIGN(const auto tokens, cypher::tokenize(sent));
  std::string unexplained(sent);
  const cypher::Token* const explain = find_prefix(tokens, "EXPLAIN");
  if (explain != nullptr)
    unexplained.replace(explain->span.byte, explain->span.length, explain->span.length, ' ');
  BRAID_ASSIGN(const engine::StatementShape shape, engine::inspect_cypher(unexplained));
  const std::string_view prefix = calls_id(tokens) ? kIntegerIds : "";
  Statement statement{.text = std::string(prefix).append(sent),
                      .prefix_bytes = prefix.size(),
                      .writes = shape.writes && explain == nullptr,
                      .is_explained = explain != nullptr,
                      .is_profiled = find_prefix(tokens, "PROFILE") != nullptr,
                      .has_batches = shape.has_batches && explain == nullptr,
                      .has_schema_graph = calls_schema_graph(tokens),
                      .has_guard = std::ranges::any_of(tokens, may_name_guard)};
  if (!shape.writes) return statement;
  statement.type = shape.ends_in_return ? "rw" : "w";
  const auto may_declare = [](const auto& one) { return one.is("INDEX") || one.is("CONSTRAINT"); };
  if (std::ranges::any_of(tokens, may_declare)) {
    const auto command = cypher::schema_command_of(unexplained);
    if (command && *command != nullptr) statement.type = "s";
  }
  return statement;
}

Error Statement::placed(const Error& error) const {
  if (!error.span()) return error;
  SourceSpan span = *error.span();
  if (span.byte < prefix_bytes) return error.at({});
  if (prefix_bytes != 0) --span.line;
  const auto begins_character = [](char byte) { return (byte & 0xC0) != 0x80; };
  span.byte = static_cast<std::uint64_t>(
      std::ranges::count_if(sent().substr(0, span.byte - prefix_bytes), begins_character));
  return error.at(span);
}

Result<std::shared_ptr<const Statement>> StatementCache::find(std::string_view sent) {
  constexpr std::size_t kEntryBytes = 512;
  if (auto known = known_.get(sent)) return known;
  Result<Statement> inspected = Statement::inspect(sent);
  if (!inspected) return Statement{std::string(sent)}.placed(inspected.error());
  auto statement = std::make_shared<const Statement>(*std::move(inspected));
  if (sent.size() > engine::QueryCache::kTextBytesMax) return statement;
  known_.put(statement->sent(), statement, kEntryBytes + sent.size());
  return statement;
}

}  // namespace braid::bolt
