// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "query/lang/cypher/parser.h"

namespace braid::cypher {

Status Parser::parse_statement() {
  parse_statement_options();
  tree_.span = peek().span;
  parse_use();
  reject_administration();
  if (tree_.used_database != nullptr || !parse_schema_command()) tree_.root = parse_query();
  if (take_if(";") && !at_end()) {
    fail(unsupported("more than one statement in a request", "run each statement separately",
                     peek().span));
  }
  if (!at_end()) fail_expecting("the end of the statement");
  if (error()) return *error();
  return Unit{};
}

void Parser::reject_unsupported_clause() {
  struct Entry {
    std::string_view first;
    std::string_view second;
    std::string_view remedy;
  };
  static constexpr std::string_view kOwnStatement =
      "send it as a statement of its own, without other clauses";
  static constexpr std::string_view kTransactions =
      "each statement is one transaction; to group statements, run them on a branch and merge it";
  static constexpr Entry kEntries[] = {{"CREATE", "CONSTRAINT", kOwnStatement},
                                       {"DROP", "CONSTRAINT", kOwnStatement},
                                       {"CREATE", "RANGE", kOwnStatement},
                                       {"CREATE", "TEXT", kOwnStatement},
                                       {"CREATE", "FULLTEXT", kOwnStatement},
                                       {"CREATE", "VECTOR", kOwnStatement},
                                       {"CREATE", "POINT", kOwnStatement},
                                       {"CREATE", "LOOKUP", kOwnStatement},
                                       {"CREATE", "INDEX", kOwnStatement},
                                       {"DROP", "INDEX", kOwnStatement},
                                       {"CREATE", "UNIQUE", "use MERGE"},
                                       {"START", "", "use MATCH"},
                                       {"USE", "", "write it once, at the start of the statement"},
                                       {"BEGIN", "", kTransactions},
                                       {"COMMIT", "", kTransactions},
                                       {"ROLLBACK", "", kTransactions}};
  for (const Entry& entry : kEntries) {
    if (!at(entry.first)) continue;
    std::string construct(entry.first);
    if (!entry.second.empty()) {
      if (!at(entry.second, 1) || at("=", 2)) continue;
      construct.append(" ").append(entry.second);
      if (at("INDEX", 2)) construct.append(" INDEX");
    }
    if (entry.remedy == kOwnStatement || at("USE")) construct.append(" inside a query");
    return fail(unsupported(construct, entry.remedy, peek().span));
  }
}

void Parser::enter_subquery() {
  if (++subquery_depth_ <= kSubqueryDepthMax) return;
  fail(limit_error(kSubqueryDepthMax, "levels of nested subqueries", peek().span));
}

const Query* Parser::parse_subquery() {
  enter_subquery();
  const Query* query = parse_query();
  --subquery_depth_;
  return query;
}

Clauses Parser::parse_clauses() {
  Clauses clauses;
  while (clauses.empty() || (clauses.back().kind != Clause::Kind::returning &&
                             clauses.back().kind != Clause::Kind::finish)) {
    reject_unsupported_clause();
    Clause clause;
    clause.span = peek().span;
    if (!parse_reading_clause(clause) && !parse_writing_clause(clause)) break;
    clauses.push_back(std::move(clause));
  }
  if (clauses.empty()) fail_expecting();
  return clauses;
}

bool Parser::parse_reading_clause(Clause& clause) {
  clause.is_optional = accept("OPTIONAL");
  if (accept("MATCH")) {
    parse_match(clause);
    clause.where = parse_where();
    parse_search(clause);
  } else if (accept("CALL")) {
    parse_call(clause);
  } else if (clause.is_optional) {
    fail_expecting();
  } else if (take_if("LOAD")) {
    parse_load_csv(clause);
  } else if (accept("UNWIND")) {
    clause.kind = Clause::Kind::unwind;
    clause.terms.push_back(parse_expression());
    expect("AS");
    clause.name = expect_variable();
  } else if (accept("WITH")) {
    clause.kind = Clause::Kind::with;
    parse_projection(clause);
    clause.where = parse_where();
  } else if (accept("RETURN")) {
    clause.kind = Clause::Kind::returning;
    parse_projection(clause);
  } else if (take_if("FOR")) {
    clause.kind = Clause::Kind::unwind;
    clause.name = expect_variable();
    expect("IN");
    clause.terms.push_back(parse_expression());
  } else if (take_if("FINISH")) {
    clause.kind = Clause::Kind::finish;
  } else if (take_if("SHOW")) {
    parse_show(clause);
  } else if (take_if("TERMINATE")) {
    parse_terminate(clause);
  } else {
    return parse_let(clause);
  }
  return true;
}

bool Parser::parse_let(Clause& clause) {
  if (take_if("LET")) {
    do {
      std::string name = expect_variable();
      expect("=");
      clause.items.push_back({parse_expression(), std::move(name), true});
    } while (accept(","));
  } else if (take_if("FILTER")) {
    if (at_prefix("WHERE")) skip();
    clause.where = parse_expression();
  } else if (at_any({"ORDER", "SKIP", "OFFSET", "LIMIT"})) {
    parse_order_and_page(clause);
  } else {
    return false;
  }
  clause.kind = Clause::Kind::let;
  clause.has_star = true;
  return true;
}

bool Parser::parse_writing_clause(Clause& clause) {
  if (accept("CREATE") || take_if("INSERT")) {
    clause.kind = Clause::Kind::create;
    clause.paths = parse_paths();
  } else if (accept("MERGE")) {
    clause.kind = Clause::Kind::merge;
    clause.paths.push_back(parse_path());
    while (accept("ON")) {
      const bool is_on_create = accept("CREATE");
      if (!is_on_create) expect("MATCH");
      expect("SET");
      parse_assignments(false, is_on_create ? clause.on_create : clause.assignments);
    }
  } else if (offers("SET") || offers("REMOVE")) {
    clause.kind = Clause::Kind::update;
    parse_assignments(take().is("REMOVE"), clause.assignments);
  } else if (offers("DELETE") || offers("DETACH") || at("NODETACH")) {
    clause.kind = Clause::Kind::deletion;
    clause.is_detaching = !take_if("NODETACH") && take_if("DETACH");
    expect("DELETE");
    clause.terms = parse_expressions();
  } else if (accept("FOREACH")) {
    parse_for_each(clause);
  } else {
    return false;
  }
  return true;
}

bool Parser::parse_set_quantifier() {
  if (at_prefix("DISTINCT")) return take_if("DISTINCT");
  if (at_modifier("ALL") && !(at("(", 1) && at("IN", 3))) skip();
  return false;
}

void Parser::parse_projection(Clause& clause) {
  clause.is_distinct = parse_set_quantifier();
  clause.has_star = accept("*");
  for (bool more = !clause.has_star || accept(","); more; more = accept(",")) {
    const SourceSpan start = peek().span;
    clause.items.push_back(parse_alias(parse_expression(), start));
  }
  if (take_words("GROUP BY")) parse_group_by(clause);
  parse_order_and_page(clause);
}

void Parser::parse_group_by(Clause& clause) {
  if (at("ALL") && !at_any({"(", ".", ","}, 1)) {
    // Aggregates imply these keys. Without any, each group gives one row.
    skip();
    clause.is_distinct =
        clause.is_distinct || std::ranges::none_of(clause.items, [](const Item& item) {
          return item.term->has_aggregate;
        });
    return;
  }
  clause.has_group_by = true;
  if (!take_words("( )")) clause.terms = parse_expressions();
}

void Parser::parse_order_and_page(Clause& clause) {
  if (accept("ORDER")) {
    expect("BY");
    do {
      const Term* key = parse_expression();
      const bool descending = accept("DESC") || take_if("DESCENDING");
      if (!descending && !accept("ASC")) take_if("ASCENDING");
      clause.order.push_back({key, descending});
    } while (accept(","));
  }
  if (accept("SKIP") || take_if("OFFSET")) clause.skip = parse_expression();
  if (accept("LIMIT")) clause.limit = parse_expression();
}

Item Parser::parse_alias(const Term* term, SourceSpan start) {
  if (accept("AS")) return {term, expect_name("a column name"), true};
  if (term->kind == Term::Kind::variable) return {term, term->name, false};
  if (term->kind == Term::Kind::map_projection) return {term, term->operands[0]->name, false};
  return {term, std::string(text_of(since(start))), false};
}

void Parser::parse_call(Clause& clause) {
  if (offers("{") || offers("(")) return parse_call_subquery(clause);
  clause.kind = Clause::Kind::procedure;
  const SourceSpan start = peek().span;
  clause.name = parse_qualified_name();
  clause.span = since(start);
  clause.has_parentheses = accept("(");
  if (clause.has_parentheses) {
    if (!offers(")")) clause.terms = parse_expressions();
    expect(")");
  }
  if (!accept("YIELD")) return;
  parse_yield_items(clause);
  clause.where = parse_where();
}

void Parser::parse_yield_items(Clause& clause) {
  clause.has_star = accept("*");
  for (bool more = !clause.has_star; more; more = accept(",")) {
    const Term* field = parse_variable();
    clause.items.push_back(parse_alias(field, field->span));
  }
}

void Parser::parse_call_subquery(Clause& clause) {
  clause.kind = Clause::Kind::subquery;
  clause.has_parentheses = take_if("(");
  if (clause.has_parentheses) {
    clause.has_star = accept("*");
    for (bool more = !clause.has_star && !offers(")"); more; more = accept(",")) {
      clause.terms.push_back(parse_variable());
    }
    expect(")");
  }
  expect("{");
  clause.body = parse_subquery();
  expect("}");
  parse_in_transactions(clause);
}

void Parser::parse_for_each(Clause& clause) {
  clause.kind = Clause::Kind::for_each;
  expect("(");
  clause.name = expect_variable();
  expect("IN");
  clause.terms.push_back(parse_expression());
  expect("|");
  enter_subquery();
  Query& body = tree_.queries.emplace_back();
  clause.body = &body;
  Clauses& clauses = body.branches.emplace_back();
  do {
    clauses.emplace_back().span = peek().span;
    if (!parse_writing_clause(clauses.back())) fail_expecting();
  } while (!error() && !accept(")"));
  --subquery_depth_;
}

void Parser::parse_assignments(bool is_removal, std::vector<Assignment>& out) {
  using enum algebra::Update::Item::Kind;
  do {
    const Term* target = parse_postfix();
    if (take_if("IS"))
      target = finish(start_term(Term::Kind::label_test, {target, parse_labels()}), target->span);
    if (target->kind == Term::Kind::label_test) {
      out.push_back({is_removal ? remove_labels : add_labels, target, nullptr});
    } else if (target->kind == Term::Kind::property || target->kind == Term::Kind::subscript) {
      if (!is_removal) expect("=");
      out.push_back({target->kind == Term::Kind::property ? set_property : merge_properties, target,
                     is_removal ? constant({}, target->span) : parse_expression()});
    } else if (target->kind == Term::Kind::variable && !is_removal) {
      const bool is_merging = accept("+=");
      if (!is_merging) expect("=");
      out.push_back(
          {is_merging ? merge_properties : replace_properties, target, parse_expression()});
    } else {
      fail_expecting("`.` and a property, or `:` and a label");
    }
  } while (accept(","));
}

const Term* Parser::parse_where() { return accept("WHERE") ? parse_expression() : nullptr; }

}  // namespace braid::cypher
