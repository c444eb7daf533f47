// SPDX-License-Identifier: Apache-2.0
// The functions that look for equal values. They keep their own definitions, but each value of the
// second argument is first replaced by the value of the first argument that `=` finds equal to it.
// So they convert and refuse what `=` and IN do, and return the values as they were given.
#include <utility>
#include <vector>

#include "base/util/ascii.h"
#include "query/lang/cypher/inference.h"
#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {
namespace {

Expression value_if(Expression condition, Expression value, Expression otherwise) {
  Expression out =
      algebra::binary(Expression::Kind::choice, std::move(condition), std::move(value));
  out.operands.push_back(std::move(otherwise));
  return out;
}

Expression each_element(Slot element, Expression list, Expression condition, Expression value) {
  Expression out =
      algebra::binary(Expression::Kind::comprehension, std::move(list), std::move(condition));
  out.operands.push_back(std::move(value));
  out.slot = element;
  return out;
}

/// Any other argument is left to the function, which reports it.
Expression is_list_value(Expression value) {
  const auto compute = [](datum::Arguments arguments, std::size_t row, datum::Budget&) {
    return datum::Datum::boolean((*arguments[0])[row].is(datum::Type::list));
  };
  return algebra::call(datum::function_by_row("is_list", false, compute), {std::move(value)});
}

}  // namespace

bool Lowerer::is_comparing_function(std::string_view name) {
  return base::is_one_of(
      name, {"nullif", "coll.indexof", "apoc.coll.contains", "apoc.coll.containsall",
             "apoc.coll.disjunction", "apoc.coll.indexof", "apoc.coll.intersection",
             "apoc.coll.isequalcollection", "apoc.coll.occurrences", "apoc.coll.removeall",
             "apoc.coll.subtract"});
}

Expression Lowerer::as_equal_element(const Typed& value, const Typed& list, SourceSpan span) {
  using Kind = Expression::Kind;
  const Slot element = statement_.add_slot();
  Typed candidate{algebra::slot_value(element), list.type.element()};
  candidate.type.inferred.is_property = list.type.inferred.is_property;
  Expression is_equal = comparisons_.unchecked_equality(std::move(candidate), value, span);
  Expression found = element_at(
      each_element(element, list.value, std::move(is_equal), algebra::slot_value(element)), 0);
  // IN can use a hash table, so the list is scanned only for a value in another form.
  Expression is_same =
      algebra::binary(Kind::coalesce, algebra::binary(Kind::in_list, value.value, list.value),
                      algebra::literal(datum::Datum::boolean(false)));
  Expression has_other_form =
      algebra::binary(Kind::all_of, comparisons_.compare(value, list, std::nullopt, span),
                      algebra::unary(Kind::negation, std::move(is_same)));
  return value_if(std::move(has_other_form),
                  algebra::binary(Kind::coalesce, std::move(found), value.value), value.value);
}

Typed Lowerer::lower_comparing_call(const Term& term, const functions::Definition& definition,
                                    const Scope& scope) {
  if (!check_arity(term.name, term.operands.size(), 2, 2, term.span)) return {};
  std::vector<Typed> arguments;
  std::vector<algebra::Binding> shared;
  for (const std::size_t i : {0U, 1U}) {
    arguments.push_back(
        lower_as(*term.operands[i], definition.arguments[i], cited(term.name), scope));
    Expression& value = arguments.back().value;
    if (value.kind <= Expression::Kind::slot) continue;
    const Slot slot = statement_.add_slot();
    shared.push_back({slot, std::exchange(value, algebra::slot_value(slot))});
  }
  if (error_) return {};
  const Typed& first = arguments[0];
  const Typed& second = arguments[1];
  Expression aligned;
  if (definition.arguments[0] != kList) {
    aligned = value_if(comparisons_.compare(first, second, datum::Comparison::equal, term.span),
                       first.value, second.value);
  } else if (definition.arguments[1] != kList) {
    aligned = as_equal_element(second, first, term.span);
  } else {
    const Typed element{algebra::slot_value(statement_.add_slot()), second.type.element()};
    aligned = value_if(is_list_value(second.value),
                       each_element(element.value.slot, second.value,
                                    algebra::literal(datum::Datum::boolean(true)),
                                    as_equal_element(element, first, term.span)),
                       second.value);
  }
  if (definition.arguments[0] == kList)
    aligned = value_if(is_list_value(first.value), std::move(aligned), second.value);
  Expression out = algebra::call(definition.scalar, {first.value, std::move(aligned)});
  out.span = term.span;
  for (auto each = shared.rbegin(); each != shared.rend(); ++each)
    out = let(each->slot, std::move(each->value), std::move(out));
  const std::vector<StaticType> types{first.type, second.type};
  return {std::move(out), result_type(term.name, definition.result, types)};
}

}  // namespace braid::cypher
