// SPDX-License-Identifier: Apache-2.0
// USE, SHOW DATABASES, the clauses on transactions, and the refusal of Neo4j's other administration
// commands.
#include <string>
#include <utility>

#include "base/util/references.h"
#include "query/lang/cypher/parser.h"

namespace braid::cypher {

void Parser::reject_administration() {
  constexpr std::string_view kGraphs =
      "create a graph with `<@init>`, and give it to `<@serve>`"_refs;
  constexpr std::string_view kAccess = "use the identities and the policy of the server";
  constexpr std::string_view kServer =
      "use the options, the log and the metrics of `<@serve>`"_refs;
  std::string_view remedy;
  std::size_t last = 0;
  if (at_any({"GRANT", "DENY", "REVOKE"})) {
    remedy = kAccess;
  } else if (at_any({"CREATE", "DROP", "ALTER", "RENAME", "START", "STOP", "SHOW", "ENABLE",
                     "DEALLOCATE", "REALLOCATE", "DRYRUN"}) &&
             !at("=", 2)) {
    constexpr std::size_t kModifiersMax = 3;
    last = 1;
    while (last <= kModifiersMax &&
           at_any({"OR", "REPLACE", "COMPOSITE", "IMMUTABLE", "CURRENT", "ALL", "POPULATED",
                   "SUPPORTED", "DEALLOCATE", "REALLOCATE"},
                  last))
      ++last;
    if (at("SHOW") && (at_any({"DATABASE", "DATABASES", "CURRENT"}, 1) || at("DEFINED", 2))) return;
    if (at_any({"DATABASE", "DATABASES", "ALIAS", "ALIASES"}, last)) remedy = kGraphs;
    if (at_any({"USER", "USERS", "ROLE", "ROLES", "PRIVILEGE", "PRIVILEGES", "AUTH"}, last))
      remedy = kAccess;
    if (at_any({"SERVER", "SERVERS", "SETTING", "SETTINGS"}, last)) remedy = kServer;
  }
  if (remedy.empty()) return;
  std::string construct(peek().text);
  for (std::size_t i = 1; i <= last; ++i) construct.append(" ").append(peek(i).text);
  fail(unsupported(construct, remedy, peek().span)
           .with("reason", "UnsupportedAdministrationCommand"));
}

const Term* Parser::parse_database_name() {
  if (at("$")) return parse_parameter();
  const SourceSpan start = peek().span;
  return text_constant(parse_qualified_name(), start);
}

void Parser::parse_use() {
  if (!take_if("USE")) return;
  if (!take_words("GRAPH . BYNAME (")) {
    tree_.used_database = parse_database_name();
    return;
  }
  tree_.used_database = parse_expression();
  expect(")");
}

bool Parser::parse_shown_databases(Clause& clause) {
  const SourceSpan start = peek().span;
  const auto column = [&](std::string name) {
    return finish(start_term(Term::Kind::variable, {}, std::move(name)), start);
  };
  const auto is_in = [&](const Term* value, const Term* list) {
    return finish(start_term(Term::Kind::in_list, {value, list}), start);
  };
  if (take_words("DEFAULT DATABASE") || take_words("HOME DATABASE")) {
    clause.terms.push_back(column("default"));
  } else if (!accept("DATABASES") && !take_if("DATABASE")) {
    return false;
  } else if (at("$") || (peek().is_name() && !at_any({"YIELD", "WHERE"}))) {
    const Term* name = parse_database_name();
    const Term* own = finish(start_term(Term::Kind::list, {column("name")}), start);
    clause.terms.push_back(finish(
        start_term(Term::Kind::any_of, {is_in(name, own), is_in(name, column("aliases"))}), start));
  }
  clause.name = "SHOW DATABASES";
  return true;
}

void Parser::parse_transaction_ids(Clause& clause) {
  const SourceSpan start = peek().span;
  if (clause.name.starts_with("SHOW") &&
      (at_end() || at_any({";", "}", "YIELD", "WHERE", "RETURN", "SHOW", "TERMINATE"})))
    return;
  Terms ids{parse_expression()};
  while (accept(",")) ids.push_back(parse_expression());
  clause.terms = {ids.size() == 1 ? ids.front() : finish(start_term(Term::Kind::list, ids), start)};
  clause.has_parentheses = true;
}

}  // namespace braid::cypher
