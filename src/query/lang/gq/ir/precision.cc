// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/precision.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/number.h"
#include "base/value/value_text.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"

namespace braid::ir {
namespace {

using columnar::ScalarKind;
using Operands = std::vector<Expression>;

bool is_untyped(const Expression& value) { return value.type.kind == ExpressionType::Kind::null; }

/// True of a single value and of a list.
bool has_kind(const Expression& value, ScalarKind kind) {
  return value.type.kind == ExpressionType::Kind::value && value.type.value.kind == kind;
}

bool is_constant(const Expression& value) {
  if (value.operands.empty()) {
    return value.op == Operator::literal || value.op == Operator::parameter;
  }
  return std::ranges::all_of(value.operands, is_constant);
}

/// Operators whose result has the type of their operand, if that is a float.
bool keeps_precision(Operator op) {
  return op == Operator::minus || op == Operator::absolute || op == Operator::round ||
         op == Operator::floor || op == Operator::ceil;
}

Result<Expression> make_at(const SourceSpan& span, Operator op, Operands operands) {
  BRAID_ASSIGN(Expression out, make(op, std::move(operands)));
  out.span = span;
  return out;
}

Expression literal_at(const SourceSpan& span, Value value) {
  Expression out = literal(std::move(value));
  out.span = span;
  return out;
}

bool is_exact_in_f32(const Value& number) {
  const auto* wide = number.as<double>();
  if (wide == nullptr) return columnar::number_as(number, ScalarKind::f32).has_value();
  const auto nearest = columnar::nearest_f32(number);
  return nearest && double{*nearest} == *wide;
}

/// Whether the nearest F32 is this number or prints as it: true of 0.1, false of 0.123456789.
bool survives_f32(const Value& number) {
  if (is_exact_in_f32(number)) return true;
  const auto* wide = number.as<double>();
  const auto nearest = columnar::nearest_f32(number);
  if (wide == nullptr || !nearest) return false;
  return base::parse_number<double>(columnar::float_text(*nearest)) == *wide;
}

/// Numbers that are exact in F32 keep their type.
Value rounded_literal(const Value& value) {
  const auto* list = value.as<Value::List>();
  if (list == nullptr) {
    const auto nearest = columnar::nearest_f32(value);
    return nearest && !is_exact_in_f32(value) ? Value(*nearest) : value;
  }
  if (std::ranges::all_of(*list, is_exact_in_f32)) return value;
  Value::List out;
  for (const Value& element : *list) {
    if (const auto nearest = columnar::nearest_f32(element)) out.emplace_back(*nearest);
  }
  return out;
}

/// Selects the alternatives of an expression that are compared apart from the others.
using Selector = bool (*)(const Expression&);

bool is_f32(const Expression& value) { return has_kind(value, ScalarKind::f32); }

/// A literal below 2^53: it compares the same with an integer and with the nearest F64 to that.
bool is_small_literal(const Expression& value) {
  const auto is_small = [](const Value& number) {
    const auto wide = columnar::number_as(number, ScalarKind::f64);
    return wide && std::fabs(*wide->as<double>()) < 0x1p53;
  };
  if (value.op != Operator::literal) return false;
  const auto* list = value.literal.as<Value::List>();
  return list != nullptr ? std::ranges::all_of(*list, is_small) : is_small(value.literal);
}

bool is_long_integer(const Expression& value) {
  return (has_kind(value, ScalarKind::i64) || has_kind(value, ScalarKind::u64)) &&
         !is_small_literal(value);
}

/// Whether `value` is an F64 that takes some of its values from a selected alternative.
bool is_mixed(const Expression& value, Selector selects) {
  const bool passes_on = value.op == Operator::coalesce || keeps_precision(value.op);
  if (value.op != Operator::list && !(passes_on && is_single(value.type))) return false;
  if (!has_kind(value, ScalarKind::f64)) return false;
  return std::ranges::any_of(value.operands, [selects](const Expression& operand) {
    return selects(operand) || is_mixed(operand, selects);
  });
}

/// `value` with only its selected alternatives, or only the others. Requires: it is mixed.
Result<Expression> part_of(const Expression& value, Selector selects, bool selected) {
  Operands kept;
  for (const Expression& operand : value.operands) {
    if (is_mixed(operand, selects)) {
      BRAID_ASSIGN(kept.emplace_back(), part_of(operand, selects, selected));
    } else if (selects(operand) == selected) {
      kept.push_back(operand);
    }
  }
  if (value.op == Operator::coalesce && kept.size() == 1) return std::move(kept.front());
  return make_at(value.span, value.op, std::move(kept));
}

/// A Bool: whether a selected alternative supplies the value. Null where the value is null.
Result<Expression> is_supplied_by(const Expression& value, Selector selects) {
  if (is_mixed(value, selects)) {
    Operands answers;
    for (const Expression& operand : value.operands) {
      BRAID_ASSIGN(answers.emplace_back(), is_supplied_by(operand, selects));
    }
    return make_at(value.span, Operator::coalesce, std::move(answers));
  }
  // `x is null and null` is false, or null where x is.
  BRAID_ASSIGN(Expression is_null, make(Operator::is_null, {value}));
  BRAID_ASSIGN(Expression no, make(Operator::all_of, {std::move(is_null), literal(Value())}));
  if (!selects(value)) return no;
  return make(Operator::negation, {std::move(no)});
}

/// Splits operand `side`. Requires: it is mixed.
Result<Expression> split_operand(Operator op, const Operands& operands, std::size_t side,
                                 Selector selects) {
  const Expression& mixed = operands[side];
  Operands cases;
  for (const bool selected : {true, false}) {
    Operands tested = operands;
    BRAID_ASSIGN(tested[side], part_of(mixed, selects, selected));
    BRAID_ASSIGN(Expression test, make(op, std::move(tested)));
    BRAID_ASSIGN(Expression applies, is_supplied_by(mixed, selects));
    if (!selected) {
      BRAID_ASSIGN(applies, make(Operator::negation, {std::move(applies)}));
    }
    BRAID_ASSIGN(cases.emplace_back(),
                 make(Operator::all_of, {std::move(applies), std::move(test)}));
  }
  return make_at(operands.front().span, Operator::any_of, std::move(cases));
}

std::size_t node_count(const Expression& value) {
  std::size_t count = 1;
  for (const Expression& operand : value.operands) count += node_count(operand);
  return count;
}

/// Bounds the memory that a short query text can make split_list() use.
Status check_copies(std::size_t copies, const Expression& copied) {
  constexpr std::size_t kNodesMax = std::size_t{1} << 12U;
  if (copies * (node_count(copied) - 1) <= kNodesMax) return Unit{};
  return Error(ErrorCode::resource_limit,
               "this list has too many elements that mix number types; use one type")
      .with("resource", "expression_nodes")
      .with("limit", kNodesMax);
}

/// Splits a list into its selected elements, each mixed element, and the rest.
Result<Expression> split_list(const Expression& list, const Expression& element, Selector selects) {
  Operands cases;
  Operands selected;
  Operands others;
  for (const Expression& each : list.operands) {
    if (is_mixed(each, selects)) {
      BRAID_ASSIGN(cases.emplace_back(), make(Operator::equal, {each, element}));
      BRAID_TRY(check_copies(cases.size(), element));
    } else {
      (selects(each) ? selected : others).push_back(each);
    }
  }
  for (Operands* group : {&selected, &others}) {
    if (group->empty()) continue;
    BRAID_ASSIGN(Expression part, make_at(list.span, Operator::list, std::move(*group)));
    BRAID_ASSIGN(cases.emplace_back(),
                 make(Operator::contains_element, {std::move(part), element}));
  }
  return make_at(list.span, Operator::any_of, std::move(cases));
}

/// Whether a test or block stands inside a number, as in `length([a < b])`. Splitting copies its
/// operands, so splitting nested tests would take exponential space.
bool contains_test(const Expression& value) {
  return is_bool(value.type) || value.op == Operator::block ||
         std::ranges::any_of(value.operands, contains_test);
}

/// What the operand beside `other` must be split by; nullptr if it need not be.
Result<Selector> selector_for(const Expression& operand, const Expression& other) {
  if (is_untyped(other)) return Selector{};
  if (is_mixed(operand, is_f32)) {
    BRAID_ASSIGN(const Expression rounded, rounded_to_f32(other));
    if (rounded != other) return Selector{is_f32};
  }
  if (is_mixed(operand, is_long_integer) && !is_small_literal(other)) {
    return Selector{is_long_integer};
  }
  return Selector{};
}

}  // namespace

Result<Expression> rounded_to_f32(Expression value) {
  if (is_untyped(value) || is_f32(value)) return value;
  const SourceSpan span = value.span;
  if (value.op == Operator::literal) return literal_at(span, rounded_literal(value.literal));
  if (value.op != Operator::list && is_constant(value)) {
    return make_at(span, Operator::to_f32, {std::move(value)});
  }
  // Rounding commutes with these operators, and not with round, floor or ceil.
  const bool descends = value.op == Operator::list || value.op == Operator::coalesce ||
                        value.op == Operator::minus || value.op == Operator::absolute;
  const bool is_coalesce_of_lists =
      value.op == Operator::coalesce && is_shape(value.type, columnar::Shape::list);
  if (!descends || is_coalesce_of_lists) return value;
  for (Expression& operand : value.operands) {
    BRAID_ASSIGN(operand, rounded_to_f32(std::move(operand)));
  }
  return make_at(span, value.op, std::move(value.operands));
}

void narrow_literals(Operator op, Operands& operands) {
  const auto is_single_f32 = [](const Expression& e) { return is_kind(e.type, ScalarKind::f32); };
  const auto can_narrow = [op](const Expression& e) {
    if (e.op != Operator::literal || !is_number(e.type)) return false;
    return op == Operator::coalesce ? survives_f32(e.literal) : is_exact_in_f32(e.literal);
  };
  const auto fits = [&](const Expression& e) {
    return is_untyped(e) || is_single_f32(e) || can_narrow(e);
  };
  if (!std::ranges::any_of(operands, is_single_f32) || !std::ranges::all_of(operands, fits)) return;
  for (Expression& operand : operands) {
    const auto nearest = columnar::nearest_f32(operand.literal);
    if (nearest) operand = literal_at(operand.span, *nearest);
  }
}

Result<std::optional<Expression>> split_by_precision(Operator op, const Operands& operands) {
  const bool compares = op >= Operator::equal && op <= Operator::greater_equal;
  if (!compares && op != Operator::contains_element) return std::optional<Expression>();
  for (const std::size_t side : {0U, 1U}) {
    const Expression& operand = operands[side];
    const Expression& other = operands[1 - side];
    BRAID_ASSIGN(const Selector selects, selector_for(operand, other));
    if (selects == nullptr || contains_test(operand) || contains_test(other)) continue;
    BRAID_ASSIGN(Expression out, operand.op == Operator::list
                                     ? split_list(operand, other, selects)
                                     : split_operand(op, operands, side, selects));
    return std::optional(std::move(out));
  }
  return std::optional<Expression>();
}

}  // namespace braid::ir
