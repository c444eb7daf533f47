// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/pattern_functions.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "query/lang/cypher/schema_names.h"
#include "query/lang/cypher/stored_form.h"

namespace braid::cypher {
namespace {

using algebra::Expression;
using datum::Datum;

/// Gets the first argument and the last.
using PatternKernel = std::function<Result<Datum>(const Datum&, const Datum&)>;

Expression pattern_call(std::string name, bool can_fail, Expression argument,
                        PatternKernel kernel) {
  auto compute = [of_row = std::move(kernel)](datum::Arguments arguments, std::size_t row,
                                              datum::Budget& budget) -> Result<Datum> {
    const Datum first = (*arguments.front())[row];
    const Datum last = (*arguments.back())[row];
    BRAID_TRY(budget.step((first.total_bytes() + last.total_bytes()) / sizeof(Datum)));
    return of_row(first, last);
  };
  Expression out = algebra::unary(Expression::Kind::call, std::move(argument));
  out.span = out.operands.front().span;
  out.function = datum::function_by_row(std::move(name), can_fail, std::move(compute));
  return out;
}

Result<Datum> checked_label_names(const Datum& value, const Datum& /*same*/) {
  Datum names = value.is(datum::Type::list) ? value : Datum::list({value});
  for (const Datum& name : names.elements()) {
    if (!name.is(datum::Type::string))
      return datum::wrong_type("a dynamic label or type", "a String or a List of Strings", name);
    if (name.text().empty() || name.text().find('\0') != std::string_view::npos) {
      return datum::invalid_argument(
          "a dynamic label or type cannot be empty or contain U+0000; filter such "
          "values out first");
    }
  }
  return names;
}

/// `actual`: a list of labels, or one type.
Expression contains_names(Expression actual, Expression wanted, bool needs_all) {
  const auto kernel = [needs_all](const Datum& own, const Datum& names) {
    if (own.is_null()) return own;
    NameSet known;
    for (const Datum& name : own.is(datum::Type::list) ? own.elements() : std::span(&own, 1))
      known.insert(name.text());
    const auto is_known = [&](const Datum& name) { return known.contains(name.text()); };
    return Datum::boolean(needs_all ? std::ranges::all_of(names.elements(), is_known)
                                    : std::ranges::any_of(names.elements(), is_known));
  };
  Expression out =
      pattern_call(needs_all ? "has_all" : "has_any", false, std::move(actual), kernel);
  out.operands.push_back(std::move(wanted));
  return out;
}

}  // namespace

Expression group_variable(Expression path, std::size_t steps, std::size_t position) {
  // The optimizer knows this name, and removes the calls that nothing reads.
  return pattern_call(
      "group_variable", false, std::move(path), [=](const Datum& value, const Datum&) {
        Datum::List out;
        for (std::size_t at = 0; at + 2 * steps < value.elements().size(); at += 2 * steps)
          out.push_back(value.elements()[at + position]);
        return Datum::list(std::move(out));
      });
}

Expression repetitions_of(Expression path, std::size_t steps) {
  return pattern_call("repetitions", false, std::move(path), [=](const Datum& value, const Datum&) {
    Datum::List out;
    for (std::size_t at = 0; at + 2 * steps < value.elements().size(); at += 2 * steps) {
      const auto one = value.elements().subspan(at, 2 * steps + 1);
      out.push_back(Datum::list(Datum::List(one.begin(), one.end())));
    }
    return Datum::list(std::move(out));
  });
}

Expression obeys_mode(Expression path, algebra::PathMode mode) {
  const bool is_trail = mode == algebra::PathMode::trail;
  const auto kernel = [is_trail](const Datum& value, const Datum&) {
    std::vector<std::int64_t> elements;
    for (std::size_t at = is_trail ? 1 : 0; at < value.elements().size(); at += 2)
      elements.push_back(value.elements()[at].bits());
    std::sort(elements.begin(), elements.end());
    return Datum::boolean(std::ranges::adjacent_find(elements) == elements.end());
  };
  return pattern_call(is_trail ? "is_trail" : "is_acyclic", false, std::move(path), kernel);
}

Expression selector_count(Expression value) {
  const auto kernel = [](const Datum& count, const Datum&) -> Result<Datum> {
    if (!count.is(datum::Type::integer))
      return datum::wrong_type("a path selector", "an Integer", count);
    if (count.bits() > 0) return count;
    return datum::fault("ArgumentError", "NumberOutOfRange",
                        "the count of a path selector must be at least 1");
  };
  return pattern_call("positive", true, std::move(value), kernel);
}

Expression label_names(Expression value) {
  return pattern_call("names", true, std::move(value), checked_label_names);
}

Expression joined_names(std::vector<Expression> lists) {
  if (lists.size() == 1) return std::move(lists.front());
  const auto kernel = [](const Datum& all, const Datum&) {
    Datum::List out;
    for (const Datum& list : all.elements())
      out.insert(out.end(), list.elements().begin(), list.elements().end());
    return Datum::list(std::move(out));
  };
  return pattern_call("joined_names", false, {Expression::Kind::list, std::move(lists)}, kernel);
}

Expression single_type(Expression names) {
  const auto kernel = [](const Datum& list, const Datum&) -> Result<Datum> {
    if (list.elements().size() == 1) return list;
    return datum::fault(
        "SemanticError", "NoSingleRelationshipType",
        "a new relationship needs exactly one type; give a String or a List of one String");
  };
  return pattern_call("single_type", true, std::move(names), kernel);
}

Expression has_label_names(algebra::Slot element, TypeSet owners, Expression names, bool needs_all,
                           const schema::Schema& schema) {
  using Kind = Expression::Kind;
  const Expression subject = algebra::slot_value(element);
  if (owners == kNode)
    return contains_names(algebra::unary(Kind::labels, subject), std::move(names), needs_all);
  if (owners == kEdge) {
    if (!schema.is_schemaless())
      names =
          Conversion{.spellings = label_type(schema, kEdge).inferred.words}.of(std::move(names));
    return contains_names(algebra::unary(Kind::type_name, subject), std::move(names), needs_all);
  }
  const auto is_edge = [](const Datum& value, const Datum&) {
    return Datum::boolean(value.is(datum::Type::edge));
  };
  Expression out =
      algebra::unary(Kind::choice, pattern_call("is_relationship", false, subject, is_edge));
  for (const TypeSet owner : {kEdge, kNode})
    out.operands.push_back(has_label_names(element, owner, names, needs_all, schema));
  return out;
}

}  // namespace braid::cypher
