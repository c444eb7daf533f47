// SPDX-License-Identifier: Apache-2.0
// What stands around the clauses: the options of a statement, NEXT, WHEN, UNION and braces.
#include <utility>

#include "query/lang/cypher/parser.h"

namespace braid::cypher {

void Parser::parse_statement_options() {
  using Mode = algebra::Statement::Mode;
  while (true) {
    if (tree_.mode == Mode::run && (at("EXPLAIN") || at("PROFILE"))) {
      tree_.mode = take().is("EXPLAIN") ? Mode::explain : Mode::profile;
      continue;
    }
    if (!take_if("CYPHER")) return;
    if (peek().kind == Token::Kind::number) {
      const Token& version = take();
      if (version.text != "5" && version.text != "25") {
        fail(unsupported("this version of Cypher", "write CYPHER 5 or CYPHER 25", version.span));
      }
    }
    // The options other than `id` tune Neo4j's planner and runtime, and do not change a result.
    while (at("=", 1)) {
      const bool is_id = at("ID");
      expect_name("an option");
      expect("=");
      if (is_id && !at("INTEGER")) fail_expecting("`integer`");
      tree_.has_integer_ids = tree_.has_integer_ids || is_id;
      if (!peek().is_name() && peek().kind != Token::Kind::number) fail_expecting("a value");
      skip();
    }
  }
}

const Query* Parser::query_of(Clause clause) {
  Query& query = tree_.queries.emplace_back();
  query.branches.emplace_back().push_back(std::move(clause));
  return &query;
}

const Query* Parser::parse_query() {
  Clause block;
  block.kind = Clause::Kind::block;
  block.span = peek().span;
  do {
    block.parts.push_back(at("WHEN") ? parse_conditional() : parse_union());
  } while (take_if("NEXT"));
  if (block.parts.size() == 1) return block.parts[0];
  return query_of(std::move(block));
}

const Query* Parser::parse_conditional() {
  Clause conditional;
  conditional.kind = Clause::Kind::conditional;
  conditional.span = peek().span;
  const auto parse_branch = [&] {
    Query& branch = tree_.queries.emplace_back();
    branch.branches.push_back(parse_single_query());
    conditional.parts.push_back(&branch);
  };
  enter_subquery();
  while (accept("WHEN")) {
    conditional.terms.push_back(parse_expression());
    expect("THEN");
    parse_branch();
  }
  if (accept("ELSE")) parse_branch();
  --subquery_depth_;
  return query_of(std::move(conditional));
}

const Query* Parser::parse_union() {
  Query& query = tree_.queries.emplace_back();
  query.branches.push_back(parse_single_query());
  while (offers("UNION")) {
    const SourceSpan start = take().span;
    const bool is_distinct = take_if("DISTINCT") || !accept("ALL");
    if (query.branches.size() > 1 && is_distinct != query.is_distinct) {
      fail(syntax_error("InvalidClauseComposition",
                        "UNION and UNION ALL cannot be mixed; put one of them in { }", start));
    }
    query.is_distinct = is_distinct;
    query.branches.push_back(parse_single_query());
  }
  return &query;
}

Clauses Parser::parse_single_query() {
  if (!at("{")) return parse_clauses();
  Clauses clauses(1);
  clauses[0].kind = Clause::Kind::block;
  clauses[0].span = take().span;
  clauses[0].parts.push_back(parse_subquery());
  expect("}");
  return clauses;
}

}  // namespace braid::cypher
