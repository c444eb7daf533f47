// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <limits>
#include <utility>

#include "base/util/ascii.h"
#include "query/lang/cypher/inference.h"
#include "query/lang/cypher/lowerer.h"
#include "query/lang/cypher/map_functions.h"

namespace braid::cypher {
namespace {

datum::Comparison comparison_of(std::string_view symbol) {
  using enum datum::Comparison;
  if (symbol == "=") return equal;
  if (symbol == "<") return less;
  if (symbol == "<=") return less_equal;
  if (symbol == ">") return greater;
  return symbol == ">=" ? greater_equal : not_equal;
}

Expression::Kind quantifier_of(std::string_view name) {
  if (name == "all") return Expression::Kind::for_all;
  if (name == "any") return Expression::Kind::for_any;
  return name == "none" ? Expression::Kind::for_none : Expression::Kind::for_single;
}

bool is_literal(const Expression& expression) {
  return expression.kind == Expression::Kind::literal;
}

/// Such an operand is repeated instead of bound, so that `1 < n.x < 5` can use an index.
bool is_repeatable(const Expression& expression) {
  using Kind = Expression::Kind;
  const Kind kind =
      expression.kind == Kind::property ? expression.operands[0].kind : expression.kind;
  return kind == Kind::literal || kind == Kind::parameter || kind == Kind::slot;
}

/// Requires: a list or map of literals.
datum::Datum fold(Expression collection) {
  if (collection.kind == Expression::Kind::list) {
    datum::Datum::List elements;
    for (Expression& operand : collection.operands) elements.push_back(std::move(operand.value));
    return datum::Datum::list(std::move(elements));
  }
  datum::Datum::Map entries;
  for (std::size_t index = 0; index < collection.names.size(); ++index) {
    entries.emplace_back(std::move(collection.names[index]),
                         std::move(collection.operands[index].value));
  }
  return datum::Datum::map(std::move(entries));
}

}  // namespace

Typed Lowerer::lower(const Term& term, const Scope& scope) {
  if (error_) return {};
  const Variable* computed = find_computed(term, scope);
  Typed out = computed != nullptr ? read(*computed) : lower_by_kind(term, scope);
  out.value.span = term.span;
  return out;
}

Typed Lowerer::lower_as(const Term& term, TypeSet wanted, std::string_view what,
                        const Scope& scope) {
  Typed out = lower(term, scope);
  require(out.type, wanted, what, term.span);
  return out;
}

Expression Lowerer::lower_condition(const Term& term, const Scope& scope) {
  if (term.kind != Term::Kind::pattern || error_)
    return lower_as(term, kBoolean, "a condition", scope).value;
  Expression out = lower_query_term(term, scope).value;
  out.span = term.span;
  return out;
}

Typed Lowerer::lower_by_kind(const Term& term, const Scope& scope) {
  using Kind = Term::Kind;
  switch (term.kind) {
    case Kind::literal:
    case Kind::case_subject:
    case Kind::parameter:
    case Kind::variable: return lower_leaf(term, scope);
    case Kind::list:
    case Kind::map: return lower_collection(term, scope);
    case Kind::map_projection: return lower_map_projection(term, scope);
    case Kind::property:
    case Kind::subscript: return lower_access(term, scope);
    case Kind::call: {
      if (term.name == "linenumber" || term.name == "file") return lower_csv_function(term);
      if (!is_pattern_size(term)) return lower_call(term, scope);
      Expression matches = lower_query_term(*term.operands[0], scope).value;
      matches.kind = Expression::Kind::count;
      return error_ ? Typed() : Typed{std::move(matches), {kInteger}};
    }
    case Kind::type_test: {
      Expression test =
          algebra::unary(Expression::Kind::call, lower(*term.operands[0], scope).value);
      test.function = functions::type_predicate(*term.type);
      return {std::move(test), {kBoolean}};
    }
    case Kind::aggregate: return reject_aggregate(term, scope);
    case Kind::all_of: return lower_logic(Expression::Kind::all_of, term, scope);
    case Kind::any_of: return lower_logic(Expression::Kind::any_of, term, scope);
    case Kind::negation: return lower_logic(Expression::Kind::negation, term, scope);
    case Kind::is_null: return lower_predicate(Expression::Kind::is_null, term, scope);
    case Kind::in_list: return lower_predicate(Expression::Kind::in_list, term, scope);
    case Kind::starts_with: return lower_predicate(Expression::Kind::starts_with, term, scope);
    case Kind::comparison: return lower_comparison(term, scope);
    case Kind::searched_case:
    case Kind::simple_case: return lower_case(term, scope);
    case Kind::label_test: return lower_label_test(term, scope);
    case Kind::comprehension:
    case Kind::quantifier:
    case Kind::reduce: return lower_iteration(term, scope);
    case Kind::pattern_comprehension:
    case Kind::shortest_path:
    case Kind::exists:
    case Kind::count:
    case Kind::collect: return lower_query_term(term, scope);
    case Kind::label:
    case Kind::any_label:
    case Kind::dynamic_label:
    case Kind::pattern: break;
  }
  check(syntax_error("UnexpectedSyntax", "a pattern can only be used as a condition", term.span)
            .with("remedy", "write COUNT { pattern }, EXISTS { pattern } or [p = pattern | p]"));
  return {};
}

Typed Lowerer::lower_leaf(const Term& term, const Scope& scope) {
  if (term.kind == Term::Kind::case_subject)
    return {algebra::slot_value(case_subject_.slot), case_subject_.type};
  if (term.kind == Term::Kind::parameter) return lower_parameter(term.name);
  if (term.kind == Term::Kind::literal) {
    return {algebra::literal(term.value),
            term.value.is_null() ? null_type() : StaticType{type_set(term.value.type())}};
  }
  const Variable* variable = find_variable(term.name, scope, term.span);
  if (variable != nullptr) return read(*variable);
  // A variable hides these literals, so that they are not reserved words.
  using Limits = std::numeric_limits<double>;
  const std::string word = base::lower_case(term.name);
  if (word != "inf" && word != "infinity" && word != "nan")
    return undefined(term.name, scope, term.span);
  return {algebra::literal(
              datum::Datum::real(word == "nan" ? Limits::quiet_NaN() : Limits::infinity())),
          {kFloat}};
}

Typed Lowerer::lower_collection(const Term& term, const Scope& scope) {
  const bool is_list = term.kind == Term::Kind::list;
  Expression out{.kind = is_list ? Expression::Kind::list : Expression::Kind::map,
                 .names = term.names};
  StaticType type{is_list ? kList : kMap, term.operands.empty() ? kAnyType : 0};
  StaticType each = null_type();
  out.operands.reserve(term.operands.size());
  for (const Term* operand : term.operands) {
    Typed element = lower(*operand, scope);
    type.elements |= element.type.types;
    if (is_list) each.include(element.type);
    out.operands.push_back(std::move(element.value));
  }
  if (is_list) type.inferred = each.list().inferred;
  if (std::ranges::all_of(out.operands, is_literal))
    return {algebra::literal(fold(std::move(out))), type};
  return {std::move(out), type};
}

Typed Lowerer::lower_map_projection(const Term& term, const Scope& scope) {
  using Kind = Expression::Kind;
  const Expression owner =
      lower_as(*term.operands[0], kMapLike | kTemporal | kPoint, "a map projection", scope).value;
  Expression map = lower_collection(*term.operands[1], scope).value;
  if (term.name == "*") {
    map = merged_map(algebra::unary(Kind::properties, owner), std::move(map));
  }
  Expression out = algebra::binary(Kind::choice, algebra::unary(Kind::is_null, owner), {});
  out.operands.push_back(std::move(map));
  return {std::move(out), {kMap}};
}

Typed Lowerer::lower_access(const Term& term, const Scope& scope) {
  Typed owner = lower(*term.operands[0], scope);
  if (term.kind == Term::Kind::subscript) {
    const datum::Datum& key = term.operands[1]->value;
    StaticType type = owner.type.part();
    if (key.is_null()) type.inferred.source.reset();
    if (key.is(datum::Type::string) && owner.type.types != kList)
      type = member_type(schema_, owner.type, key.text()).lenient();
    return {algebra::binary(Expression::Kind::subscript, std::move(owner.value),
                            lower(*term.operands[1], scope).value),
            std::move(type)};
  }
  if ((owner.type.types & (kMapLike | kTemporal | kPoint)) == 0) {
    // The TCK classifies a property of a path as a syntax error.
    check(datum::fault(owner.type.types == kPath ? "SyntaxError" : "TypeError",
                       "InvalidArgumentType",
                       "a value of type " + describe(owner.type.types) + " has no property " +
                           cited(term.name))
              .at(term.span));
  }
  if (has_virtual_edges_ && term.name == "cost" && owner.type.types == kEdge &&
      owner.type.labels == nullptr)
    return {algebra::property(std::move(owner.value), term.name), {}};
  check(check_property(schema_, owner.type, term.name, term.span));
  return {algebra::property(std::move(owner.value), term.name),
          member_type(schema_, owner.type, term.name)};
}

Typed Lowerer::lower_logic(Expression::Kind kind, const Term& term, const Scope& scope) {
  Typed out{{.kind = kind}, {kBoolean}};
  for (const Term* operand : term.operands)
    out.value.operands.push_back(lower_condition(*operand, scope));
  return out;
}

Typed Lowerer::lower_predicate(Expression::Kind kind, const Term& term, const Scope& scope) {
  Typed left = lower(*term.operands[0], scope);
  if (term.operands.size() == 1) return {algebra::unary(kind, std::move(left.value)), {kBoolean}};
  Typed right = lower(*term.operands[1], scope);
  if (kind == Expression::Kind::in_list) {
    require(right.type, kList, "IN", term.operands[1]->span);
    const bool may_be_single = schema_.is_schemaless() && right.type.known() != kList &&
                               right.type.inferred.source == nullptr;
    if (may_be_single) right.value = as_list(std::move(right.value));
    return {comparisons_.compare(std::move(left), std::move(right), std::nullopt, term.span),
            {kBoolean}};
  }
  comparisons_.expect_texts(left, right, /*is_pattern=*/false, term.span);
  return {algebra::binary(kind, std::move(left.value), std::move(right.value)), {kBoolean}};
}

Typed Lowerer::lower_comparison(const Term& term, const Scope& scope) {
  Expression chain{.kind = Expression::Kind::all_of};
  std::vector<algebra::Binding> shared;
  Typed left = lower(*term.operands[0], scope);
  for (std::size_t index = 0; index < term.names.size(); ++index) {
    Typed right = lower(*term.operands[index + 1], scope);
    const bool is_shared = index + 1 < term.names.size();
    if (is_shared && !is_repeatable(right.value)) {
      const Slot slot = statement_.add_slot();
      shared.push_back({slot, std::exchange(right.value, algebra::slot_value(slot))});
    }
    Typed first = std::exchange(left, is_shared ? right : Typed());
    const datum::Comparison comparison = comparison_of(term.names[index]);
    chain.operands.push_back(
        comparisons_.compare(std::move(first), std::move(right), comparison, term.span));
  }
  if (chain.operands.size() == 1) return {std::move(chain.operands[0]), {kBoolean}};
  for (algebra::Binding& binding : shared)
    chain = let(binding.slot, std::move(binding.value), std::move(chain));
  return {std::move(chain), {kBoolean}};
}

Typed Lowerer::lower_case(const Term& term, const Scope& scope) {
  const bool has_subject = term.kind == Term::Kind::simple_case;
  Typed subject = has_subject ? lower(*term.operands[0], scope) : Typed();
  const Variable tested{has_subject ? statement_.add_slot() : 0, subject.type.lenient()};
  Typed out{{.kind = Expression::Kind::choice}, null_type()};
  const auto add_value = [&](const Term& written) {
    Typed value = lower(written, scope);
    out.type.include_choice(value.type, value.value);
    out.value.operands.push_back(std::move(value.value));
  };
  for (std::size_t index = has_subject ? 1 : 0; index + 1 < term.operands.size(); index += 2) {
    Variable outer_subject = std::exchange(case_subject_, tested);
    out.value.operands.push_back(lower_condition(*term.operands[index], scope));
    case_subject_ = std::move(outer_subject);
    add_value(*term.operands[index + 1]);
  }
  add_value(*term.operands.back());
  if (has_subject) out.value = let(tested.slot, std::move(subject.value), std::move(out.value));
  return out;
}

Typed Lowerer::lower_label_test(const Term& term, const Scope& scope) {
  Typed subject = lower_as(*term.operands[0], kNode | kEdge, "a label test", scope);
  const bool is_variable = subject.value.kind == Expression::Kind::slot;
  const Slot slot = is_variable ? subject.value.slot : statement_.add_slot();
  Expression test = label_condition(*term.operands[1], slot, subject.type.types, scope);
  if (is_variable) return {std::move(test), {kBoolean}};
  return {let(slot, std::move(subject.value), std::move(test)), {kBoolean}};
}

Typed Lowerer::lower_iteration(const Term& term, const Scope& scope) {
  Typed list = lower_as(*term.operands[0], kList, "IN", scope);
  Scope inner{&scope};
  Expression out = algebra::unary(Expression::Kind::comprehension, std::move(list.value));
  out.slot = declare(term.names[0], list.type.element(), inner);
  if (term.kind == Term::Kind::reduce) {
    out.kind = Expression::Kind::reduce;
    if (term.names[0] == term.names[1]) require_new(term.names[1], inner, term.span);
    out.accumulator = declare(term.names[1], {}, inner);
    out.operands.push_back(lower(*term.operands[1], scope).value);
    out.operands.push_back(lower(*term.operands[2], inner).value);
    if (term.name == "allreduce") return lower_all_reduce(term, std::move(out), inner);
    return {std::move(out)};
  }
  out.operands.push_back(lower_condition(*term.operands[1], inner));
  if (term.kind == Term::Kind::quantifier) {
    out.kind = quantifier_of(term.name);
    return {std::move(out), {kBoolean}};
  }
  Typed item = lower(*term.operands[2], inner);
  out.operands.push_back(std::move(item.value));
  return {std::move(out), item.type.list()};
}

Typed Lowerer::lower_all_reduce(const Term& term, Expression reduction, Scope& inner) {
  using algebra::binary;
  using Kind = Expression::Kind;
  // The state is [accumulator, result so far]. It stays the same once the result is false.
  const Slot before = std::exchange(reduction.accumulator, statement_.add_slot());
  const Slot after = declare(term.names[1], {}, inner);
  const Expression state = algebra::slot_value(reduction.accumulator);
  Expression next =
      binary(Kind::list, algebra::slot_value(after),
             binary(Kind::all_of, element_at(state, 1), lower_condition(*term.operands[3], inner)));
  Expression step =
      binary(Kind::choice, algebra::unary(Kind::negation, element_at(state, 1)), state);
  step.operands.push_back(let(before, element_at(state, 0),
                              let(after, std::move(reduction.operands[2]), std::move(next))));
  reduction.operands[1] = binary(Kind::list, std::move(reduction.operands[1]),
                                 algebra::literal(datum::Datum::boolean(true)));
  reduction.operands[2] = std::move(step);
  return {element_at(std::move(reduction), 1), {kBoolean}};
}

}  // namespace braid::cypher
