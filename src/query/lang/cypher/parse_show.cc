// SPDX-License-Identifier: Apache-2.0
// The SHOW clause.
#include <utility>

#include "query/lang/cypher/parser.h"

namespace braid::cypher {

void Parser::parse_show(Clause& clause) {
  clause.kind = Clause::Kind::show;
  take_if("ALL");
  const bool is_user_defined = take_words("USER DEFINED");
  if (is_user_defined || take_words("BUILT IN") || offers("FUNCTIONS") || at("FUNCTION")) {
    expect_one_of({"FUNCTIONS", "FUNCTION"});
    clause.name = "functions";
    if (is_user_defined)
      clause.terms.push_back(constant(datum::Datum::boolean(false), clause.span));
  } else if (accept("PROCEDURES") || take_if("PROCEDURE")) {
    clause.name = "procedures";
  } else if (offers("INDEXES") || at("INDEX") || at("INDEXES", 1) || at("INDEX", 1)) {
    if (!at("INDEXES") && !at("INDEX"))
      clause.terms.push_back(column_test(
          "type", {expect_one_of({"RANGE", "TEXT", "POINT", "FULLTEXT", "VECTOR", "LOOKUP"})}));
    take();
    clause.name = "db.indexes";
  } else if (take_words("CURRENT USER")) {
    clause.name = "SHOW CURRENT USER";
  } else if (take_if("TRANSACTIONS") || take_if("TRANSACTION")) {
    clause.name = "SHOW TRANSACTIONS";
    parse_transaction_ids(clause);
  } else if (!parse_shown_databases(clause)) {
    parse_shown_constraints(clause);
  }
  if ((clause.name == "functions" || clause.name == "procedures") && take_if("EXECUTABLE") &&
      take_if("BY") && !take_words("CURRENT USER")) {
    fail(unsupported("EXECUTABLE BY another user", "run the statement as that user", peek().span));
  }
  parse_shown_columns(clause);
}

void Parser::parse_terminate(Clause& clause) {
  clause.kind = Clause::Kind::show;
  clause.name = "TERMINATE TRANSACTIONS";
  expect_one_of({"TRANSACTION", "TRANSACTIONS"});
  parse_transaction_ids(clause);
  parse_shown_columns(clause);
}

void Parser::parse_shown_columns(Clause& clause) {
  if (accept("YIELD")) {
    parse_yield_items(clause);
    parse_order_and_page(clause);
  }
  clause.where = parse_where();
}

void Parser::parse_shown_constraints(Clause& clause) {
  clause.name = "db.constraints";
  if (take_if("NODE")) {
    clause.terms.push_back(column_test("entityType", {"NODE"}));
  } else if (take_if("RELATIONSHIP") || take_if("REL")) {
    clause.terms.push_back(column_test("entityType", {"RELATIONSHIP"}));
  }
  take_if("PROPERTY");
  if (take_if("UNIQUE") || take_if("UNIQUENESS")) {
    clause.terms.push_back(column_test("type", {"UNIQUENESS", "RELATIONSHIP_UNIQUENESS"}));
  } else if (take_if("EXIST") || take_if("EXISTENCE")) {
    clause.terms.push_back(
        column_test("type", {"NODE_PROPERTY_EXISTENCE", "RELATIONSHIP_PROPERTY_EXISTENCE"}));
  } else if (take_if("KEY")) {
    clause.terms.push_back(column_test("type", {"NODE_KEY", "RELATIONSHIP_KEY"}));
  } else if (take_if("TYPE")) {
    clause.terms.push_back(
        column_test("type", {"NODE_PROPERTY_TYPE", "RELATIONSHIP_PROPERTY_TYPE"}));
  }
  if (accept("CONSTRAINTS") || take_if("CONSTRAINT")) return;
  if (clause.terms.empty() && peek().is_name()) {
    fail(unsupported("this SHOW command",
                     "use SHOW INDEXES, CONSTRAINTS, FUNCTIONS, PROCEDURES, DATABASES, "
                     "TRANSACTIONS or CURRENT USER",
                     clause.span));
  }
  fail_expecting();
}

const Term* Parser::column_test(std::string column,
                                std::initializer_list<std::string_view> values) {
  const SourceSpan start = peek().span;
  Term& list = start_term(Term::Kind::list);
  for (const std::string_view value : values) list.operands.push_back(text_constant(value, start));
  const Term* variable = finish(start_term(Term::Kind::variable, {}, std::move(column)), start);
  return finish(start_term(Term::Kind::in_list, {variable, finish(list, start)}), start);
}

}  // namespace braid::cypher
