// SPDX-License-Identifier: Apache-2.0
// The argument of apoc.convert.toJson, since a function cannot read the graph.
#include "query/datum/functions/apoc_elements.h"
#include "query/lang/cypher/map_functions.h"

namespace braid::cypher {
namespace {

Expression described_element(const Expression& element, bool is_edge, bool has_integer_ids) {
  using datum::Datum;
  using Kind = Expression::Kind;
  Expression map{.kind = Kind::map};
  const auto add = [&map](const char* name, Expression value) {
    map.names.emplace_back(name);
    map.operands.push_back(std::move(value));
  };
  const auto part = [&element](Kind kind) { return algebra::unary(kind, element); };
  if (is_edge) add("end", described_element(part(Kind::target), false, has_integer_ids));
  add("id", algebra::call(functions::find("tostring")->scalar,
                          {part(has_integer_ids ? Kind::integer_id : Kind::element_id)}));
  add(is_edge ? "label" : "labels", part(is_edge ? Kind::type_name : Kind::labels));
  add("properties", part(Kind::properties));
  if (is_edge) add("start", described_element(part(Kind::source), false, has_integer_ids));
  add("type", algebra::literal(Datum::view(is_edge ? "relationship" : "node")));
  const Datum omitted = Datum::list({Datum::list({}), Datum::map({})});
  return algebra::call(
      functions::find("apoc.map.clean")->scalar,
      {std::move(map), algebra::literal(Datum::list({})), algebra::literal(omitted)});
}

}  // namespace

Expression with_described_elements(Expression value, algebra::Statement& statement) {
  const Slot whole = statement.add_slot();
  Expression out = algebra::call(functions::element_replacer(), {algebra::slot_value(whole)});
  for (const bool is_edge : {false, true}) {
    Expression each = algebra::binary(
        Expression::Kind::comprehension,
        algebra::call(functions::element_finder(is_edge), {algebra::slot_value(whole)}),
        algebra::literal(datum::Datum::boolean(true)));
    each.slot = statement.add_slot();
    each.operands.push_back(
        described_element(algebra::slot_value(each.slot), is_edge, statement.has_integer_ids));
    out.operands.push_back(std::move(each));
  }
  return let(whole, std::move(value), std::move(out));
}

}  // namespace braid::cypher
