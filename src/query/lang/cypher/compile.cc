// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/compile.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "query/lang/cypher/lowerer.h"
#include "query/lang/cypher/parser.h"

namespace braid::cypher {
namespace {

/// The parser takes some calls of db.index.* for schema commands, unless the name is quoted.
void quote_registered_calls(std::span<Token> tokens,
                            std::span<const std::shared_ptr<const Procedure>> procedures) {
  constexpr std::size_t kNameTokens = 7;
  for (; !procedures.empty() && tokens.size() > kNameTokens; tokens = tokens.subspan(1)) {
    if (!tokens[0].is("CALL") || !tokens[1].is("DB")) continue;
    std::string name;
    for (const Token& part : tokens.subspan(1, kNameTokens)) name += part.text;
    if (std::ranges::count(procedures, name, &Procedure::name) > 0)
      tokens[1].kind = Token::Kind::quoted_name;
  }
}

Error write_in_read() {
  return Error(ErrorCode::bad_request, "the statement writes, but this call may only read")
      .with("reason", "AccessMode")
      .with("remedy", "call apoc.cypher.doIt");
}

/// These need a transaction, a permission or a result of their own.
Status check_nestable(const SyntaxTree& tree, bool may_write) {
  const auto refuse = [](const std::string& construct, SourceSpan span) {
    return unsupported(construct + " inside `apoc.cypher.*`", "run it as a statement of its own",
                       span);
  };
  if (tree.root == nullptr) return refuse("a schema command", tree.span);
  if (tree.used_database != nullptr) return refuse("USE", tree.used_database->span);
  if (tree.mode != algebra::Statement::Mode::run) return refuse("EXPLAIN or PROFILE", {});
  for (const Query& query : tree.queries) {
    for (const Clauses& clauses : query.branches) {
      for (const Clause& clause : clauses) {
        if (clause.kind == Clause::Kind::load_csv) return refuse("LOAD CSV", clause.span);
        if (!clause.batching.empty()) return refuse("IN TRANSACTIONS", clause.span);
        if (clause.kind == Clause::Kind::procedure && is_command_procedure(clause.name))
          return refuse(cited(clause.name), clause.span);
        if (may_write || !clause.writes()) continue;
        return write_in_read().at(clause.span);
      }
    }
  }
  return Unit{};
}

Result<algebra::Statement> lower_matchable(Lowerer lowerer, const SyntaxTree& tree,
                                           const Surroundings& surroundings) {
  Result<algebra::Statement> statement = lowerer.lower_statement(tree, surroundings);
  if (statement && !lowerer.problems().empty()) return lowerer.problems().front();
  return statement;
}

Result<algebra::Statement> lower_text(std::string_view text, Lowerer& lowerer) {
  BRAID_ASSIGN(std::vector<Token> tokens, tokenize(text));
  SyntaxTree tree;
  BRAID_TRY(Parser(text, std::move(tokens), tree).parse_statement());
  return lowerer.lower_statement(tree);
}

}  // namespace

Result<algebra::Statement> compile(std::string_view text, const schema::Schema& schema,
                                   std::span<const std::shared_ptr<const Procedure>> procedures,
                                   algebra::ListProcedures built_ins) {
  BRAID_ASSIGN(std::vector<Token> tokens, tokenize(text));
  quote_registered_calls(tokens, procedures);
  SyntaxTree tree;
  BRAID_TRY(Parser(text, std::move(tokens), tree).parse_statement());
  return lower_matchable(Lowerer(schema, procedures, built_ins), tree, {});
}

Result<algebra::Statement> compile_rule(std::string_view text, const schema::Schema& schema) {
  Lowerer lowerer(schema, {}, {});
  return lower_text(text, lowerer);
}

Result<algebra::Statement> compile_inner(std::string_view text, const schema::Schema& schema,
                                         algebra::ListProcedures built_ins,
                                         const Surroundings& surroundings) {
  BRAID_ASSIGN(std::vector<Token> tokens, tokenize(text));
  SyntaxTree tree;
  BRAID_TRY(Parser(text, std::move(tokens), tree).parse_statement());
  BRAID_TRY(check_nestable(tree, surroundings.may_write));
  tree.has_integer_ids = tree.has_integer_ids || surroundings.has_integer_ids;
  BRAID_ASSIGN(algebra::Statement statement,
               lower_matchable(Lowerer(schema, {}, built_ins), tree, surroundings));
  // The signatures of procedures decide, whatever their names suggest.
  const auto own = std::span(statement.relation)
                       .first(statement.relation.size() - (surroundings.is_in_write ? 1U : 0U));
  const auto writes = [](const algebra::Operator& op) { return algebra::writes(op); };
  if (!surroundings.may_write && std::ranges::any_of(own, writes)) return write_in_read();
  return statement;
}

Result<std::vector<std::string>> problems_of(std::string_view text, const schema::Schema& schema) {
  Lowerer lowerer(schema, {}, {});
  BRAID_TRY(lower_text(text, lowerer));
  std::vector<std::string> problems;
  for (const Error& problem : lowerer.problems()) problems.push_back(problem.message());
  return problems;
}

}  // namespace braid::cypher
