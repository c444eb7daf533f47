// SPDX-License-Identifier: Apache-2.0
// The SEARCH subclause of MATCH.
#include "query/lang/cypher/parser.h"

namespace braid::cypher {

void Parser::parse_search(Clause& match) {
  if (!at("SEARCH")) return;
  SearchSyntax& search = tree_.searches.emplace_back();
  match.search = &search;
  search.span = take().span;
  search.variable = expect_variable();
  expect("IN");
  expect("(");
  search.is_vector = accept("VECTOR");
  if (!search.is_vector) expect("FULLTEXT");
  expect("INDEX");
  const SourceSpan name = peek().span;
  search.index = text_of(name).starts_with('$')
                     ? parse_parameter()
                     : constant(datum::Datum::string(expect_name("an index name")), name);
  expect("FOR");
  search.query = parse_expression();
  Term& options = start_term(Term::Kind::map);
  if (!search.is_vector && accept("WITH")) {
    expect("ANALYZER");
    options.names.emplace_back("analyzer");
    options.operands.push_back(parse_expression());
  }
  search.options = finish(options, search.span);
  search.where = parse_where();
  if (accept("SKIP") || take_if("OFFSET")) search.skip = parse_expression();
  expect("LIMIT");
  search.limit = parse_expression();
  expect(")");
  if (accept("SCORE")) {
    expect("AS");
    search.score = expect_variable();
  }
  if (match.where == nullptr) match.where = parse_where();
}

}  // namespace braid::cypher
