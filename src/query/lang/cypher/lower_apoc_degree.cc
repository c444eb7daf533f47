// SPDX-License-Identifier: Apache-2.0
// apoc.node.degree and its directed forms, as COUNT { }.
#include <utility>

#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {

Typed Lowerer::lower_apoc_degree(const Term& term, const Scope& scope) {
  if (!check_arity(term.name, term.operands.size(), 1, 2, term.span)) return {};
  const datum::Datum filter =
      term.operands.size() == 2 ? term.operands[1]->value : datum::Datum::view("");
  const bool is_computed =
      term.operands.size() == 2 && term.operands[1]->kind != Term::Kind::literal;
  if (is_computed || !filter.is(datum::Type::string) ||
      filter.text().find_first_of("|:` ") != std::string::npos) {
    check(unsupported(cited(term.name) + " with anything but one literal type",
                      "use COUNT { (n)-[:A|B]-() }", term.span));
    return {};
  }
  Expression node = lower_as(*term.operands[0], kNode, cited(term.name), scope).value;
  algebra::EdgePattern edge{statement_.add_slot(), statement_.add_slot(), statement_.add_slot(),
                            algebra::Direction::both};
  std::string type(filter.text());
  if (std::erase(type, '>') > 0 || term.name.ends_with(".out"))
    edge.direction = algebra::Direction::outgoing;
  if (std::erase(type, '<') > 0 || term.name.ends_with(".in"))
    edge.direction = algebra::Direction::incoming;
  if (!type.empty()) edge.types = {type};
  Relation edges;
  emit(edges, algebra::Match{{{edge.from}, {edge.to}}, {edge}});
  ++query_terms_;
  Expression degree{
      Expression::Kind::choice,
      {algebra::unary(Expression::Kind::is_null, algebra::slot_value(edge.from)),
       algebra::literal({}), nested_relation(Expression::Kind::count, std::move(edges))}};
  return {let(edge.from, std::move(node), std::move(degree)), {kInteger}};
}

}  // namespace braid::cypher
