// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/statement.h"

#include <algorithm>
#include <utility>

#include "base/util/utf8.h"

namespace braid::bolt {

Result<Statement> Statement::inspect(std::string_view sent) {
  BRAID_ASSIGN(const engine::StatementShape shape, engine::inspect_cypher(sent));
  const std::string_view prefix = shape.calls_id ? "CYPHER id=integer\n" : "";
  Statement statement{shape, std::string(prefix).append(sent), prefix.size()};
  if (shape.is_explained) statement.writes = false;  // also of a schema command
  if (shape.has_writing_clause) statement.type = shape.ends_in_return ? "rw" : "w";
  if (shape.is_schema_command) statement.type = "s";
  return statement;
}

Error Statement::placed(const Error& error) const {
  if (!error.span()) return error;
  SourceSpan span = *error.span();
  if (span.byte < prefix_bytes) return error.at({});
  span.line -= added_lines();
  span.byte = static_cast<std::uint64_t>(
      std::ranges::count_if(sent().substr(0, span.byte - prefix_bytes), base::starts_character));
  return error.at(span);
}

Result<std::shared_ptr<const Statement>> StatementCache::find(std::string_view sent) {
  constexpr std::size_t kEntryBytes = 512;
  if (auto known = known_.get(sent)) return known;
  Result<Statement> inspected = Statement::inspect(sent);
  if (!inspected) return Statement{{}, std::string(sent)}.placed(inspected.error());
  auto statement = std::make_shared<const Statement>(*std::move(inspected));
  if (sent.size() > engine::QueryCache::kTextBytesMax) return statement;
  known_.put(statement->sent(), statement, kEntryBytes + sent.size());
  return statement;
}

}  // namespace braid::bolt
