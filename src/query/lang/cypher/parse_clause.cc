// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "query/lang/cypher/parser.h"

namespace braid::cypher {

Status Parser::parse_statement() {
  if (take_if("EXPLAIN")) {
    tree_.mode = algebra::Statement::Mode::explain;
  } else if (take_if("PROFILE")) {
    tree_.mode = algebra::Statement::Mode::profile;
  }
  tree_.span = peek().span;
  if (!parse_create_index()) tree_.root = parse_query();
  if (take_if(";") && !at_end()) {
    fail(unsupported("more than one statement in a request", "run each statement separately",
                     peek().span));
  }
  if (!at_end()) fail_expecting("the end of the statement");
  if (error()) return *error();
  return Unit{};
}

bool Parser::parse_create_index() {
  const bool has_method = at("RANGE", 1) || at("BTREE", 1);
  if (!at("CREATE") || !at("INDEX", has_method ? 2 : 1) || at("=", 2)) return false;
  while (!take_if("INDEX")) take();
  if (accept("ON")) {
    expect(":");
    expect_name("a label");
  } else {
    if (!offers("FOR") && !offers("IF")) expect_name("an index name");
    if (accept("IF")) {
      expect("NOT");
      expect("EXISTS");
    }
    expect("FOR");
    parse_path();
    expect("ON");
  }
  expect("(");
  do {
    parse_qualified_name();
  } while (accept(","));
  expect(")");
  return true;
}

void Parser::reject_unsupported_clause() {
  struct Entry {
    std::string_view first;
    std::string_view second;
    std::string_view remedy;
  };
  static constexpr std::string_view kIndexes =
      "a schemaless graph indexes every property; in a typed graph, declare @index in the schema";
  static constexpr std::string_view kConstraints =
      "declare @key, @unique and other constraints in the schema of a typed graph; MERGE needs no "
      "constraint";
  static constexpr std::string_view kTransactions =
      "each statement is one transaction; to group statements, run them on a branch and merge it";
  static constexpr std::string_view kDatabases =
      "each graph is a directory that `braid init` creates; name the graph and branch in the "
      "request";
  static constexpr Entry kEntries[] = {
      {"LOAD", "CSV", "use `braid load`, or pass the rows as a parameter and UNWIND it"},
      {"CREATE", "CONSTRAINT", kConstraints},
      {"DROP", "CONSTRAINT", kConstraints},
      {"CREATE", "TEXT", kIndexes},
      {"CREATE", "FULLTEXT", kIndexes},
      {"CREATE", "VECTOR", kIndexes},
      {"CREATE", "POINT", kIndexes},
      {"CREATE", "LOOKUP", kIndexes},
      {"DROP", "INDEX", kIndexes},
      {"CREATE", "UNIQUE", "use MERGE"},
      {"START", "", "use MATCH"},
      {"CREATE", "DATABASE", kDatabases},
      {"DROP", "DATABASE", kDatabases},
      {"USE", "", kDatabases},
      {"SHOW", "", "call db.labels(), db.relationshipTypes() or db.propertyKeys()"},
      {"USING", "", "remove the hint; the optimizer chooses indexes and joins"},
      {"BEGIN", "", kTransactions},
      {"COMMIT", "", kTransactions},
      {"ROLLBACK", "", kTransactions},
      {"IN", "TRANSACTIONS", kTransactions}};
  for (const Entry& entry : kEntries) {
    if (!at(entry.first)) continue;
    std::string construct(entry.first);
    if (!entry.second.empty()) {
      if (!at(entry.second, 1) || at("=", 2)) continue;
      construct.append(" ").append(entry.second);
      if (at("INDEX", 2)) construct.append(" INDEX");
    }
    return fail(unsupported(construct, entry.remedy, peek().span));
  }
}

const Query* Parser::parse_query() {
  Query& query = tree_.queries.emplace_back();
  query.branches.push_back(parse_clauses());
  while (offers("UNION")) {
    const SourceSpan start = take().span;
    const bool is_distinct = take_if("DISTINCT") || !accept("ALL");
    if (query.branches.size() > 1 && is_distinct != query.is_distinct) {
      fail(syntax_error("InvalidClauseComposition",
                        "UNION and UNION ALL cannot be mixed; put one of them in CALL { }", start));
    }
    query.is_distinct = is_distinct;
    query.branches.push_back(parse_clauses());
  }
  return &query;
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
  while (clauses.empty() || clauses.back().kind != Clause::Kind::returning) {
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
    clause.paths = parse_paths();
    clause.where = parse_where();
  } else if (accept("CALL")) {
    parse_call(clause);
  } else if (clause.is_optional) {
    fail_expecting();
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
  } else {
    return false;
  }
  return true;
}

bool Parser::parse_writing_clause(Clause& clause) {
  if (accept("CREATE")) {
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
  } else if (offers("DELETE") || offers("DETACH")) {
    clause.kind = Clause::Kind::deletion;
    clause.is_detaching = take_if("DETACH");
    expect("DELETE");
    clause.terms = parse_expressions();
  } else if (accept("FOREACH")) {
    parse_for_each(clause);
  } else {
    return false;
  }
  return true;
}

void Parser::parse_projection(Clause& clause) {
  clause.is_distinct = take_if("DISTINCT");
  clause.has_star = accept("*");
  for (bool more = !clause.has_star || accept(","); more; more = accept(",")) {
    const SourceSpan start = peek().span;
    clause.items.push_back(parse_alias(parse_expression(), start));
  }
  if (at("GROUP") && at("BY", 1)) {
    fail(unsupported("GROUP BY",
                     "remove it; the columns without an aggregate are the grouping keys",
                     peek().span));
  }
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
  clause.has_star = accept("*");
  for (bool more = !clause.has_star; more; more = accept(",")) {
    const Term* field = parse_variable();
    clause.items.push_back(parse_alias(field, field->span));
  }
  clause.where = parse_where();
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
