// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/operand_rules.h"

#include <algorithm>
#include <limits>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "query/lang/gq/ir/precision.h"
#include "query/lang/gq/ir/search_rules.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"

namespace braid::ir {
namespace {

using columnar::ScalarKind;
using columnar::Shape;
using Kind = ExpressionType::Kind;
using Operands = std::vector<Expression>;

struct Arity {
  std::size_t min;
  std::size_t max;
};
Arity arity_of(Operator op) {
  constexpr std::size_t kAny = std::numeric_limits<std::size_t>::max();
  switch (op) {
    case Operator::all_of:
    case Operator::any_of:
    case Operator::coalesce: return {1, kAny};
    case Operator::list: return {0, kAny};
    case Operator::rrf:
    case Operator::text_match:
    case Operator::text_score: return {2, 4};
    case Operator::nearest:
    case Operator::substring: return {2, 3};
    case Operator::negation:
    case Operator::is_null:
    case Operator::minus:
    case Operator::to_f32:
    case Operator::lower:
    case Operator::upper:
    case Operator::length:
    case Operator::year:
    case Operator::month:
    case Operator::day:
    case Operator::absolute:
    case Operator::round:
    case Operator::floor:
    case Operator::ceil:
    case Operator::to_date:
    case Operator::to_date_time: return {1, 1};
    default: return {2, 2};
  }
}

Status check_arity(Operator op, std::size_t operands) {
  const Arity arity = arity_of(op);
  if (operands >= arity.min && operands <= arity.max) return Unit{};
  return fault("operands", fmt::format("{} does not take {} operands", spelling_of(op), operands));
}

Error wrong_kind(Operator op, std::size_t operand, const Expression& found,
                 std::string_view expected) {
  if (is_blob(found.type)) {
    return fault("blob", "a Blob is not a query value").with("operand", operand);
  }
  return fault("kind",
               fmt::format("{} takes {}, not {}", spelling_of(op), expected, describe(found)))
      .with("operand", operand)
      .with("expected", std::string(expected))
      .with("actual", describe(found));
}

/// Each operand fits or is null.
Status expect(Operator op, const Operands& operands, bool (*fits)(const ExpressionType&),
              std::string_view expected) {
  for (std::size_t i = 0; i < operands.size(); ++i) {
    const ExpressionType& type = operands[i].type;
    if (type.kind != Kind::null && !fits(type)) return wrong_kind(op, i, operands[i], expected);
  }
  return Unit{};
}

/// Lists without a type pass for null; only these operators take them.
Status check_untyped_lists(Operator op, const Operands& operands) {
  if (op == Operator::is_null || op == Operator::length || op == Operator::coalesce) return Unit{};
  for (std::size_t i = op == Operator::contains_element ? 1 : 0; i < operands.size(); ++i) {
    if (is_untyped_list(operands[i])) return wrong_kind(op, i, operands[i], "single values");
  }
  return Unit{};
}

/// What numbers of these types are computed as. A literal that is not negative goes with either
/// sign. Operands that are null do not count.
ScalarKind common_number(const Operands& operands) {
  const auto is_unsigned = [](const Expression& e) {
    if (e.type.value.kind == ScalarKind::u32 || e.type.value.kind == ScalarKind::u64) return true;
    const auto* number = e.literal.as<std::int64_t>();
    return e.op == Operator::literal && number != nullptr && *number >= 0;
  };
  bool any_u64 = false;
  bool all_unsigned = true;
  for (const Expression& operand : operands) {
    if (operand.type.kind == Kind::null) continue;
    if (is_float(operand.type)) return ScalarKind::f64;
    any_u64 = any_u64 || operand.type.value.kind == ScalarKind::u64;
    all_unsigned = all_unsigned && is_unsigned(operand);
  }
  return any_u64 && all_unsigned ? ScalarKind::u64 : ScalarKind::i64;
}

/// Text, enumerations among them; numbers; or one kind. Nodes and edges compare for being the same.
bool are_comparable(const ExpressionType& a, const ExpressionType& b) {
  if (a.kind == Kind::null || b.kind == Kind::null) return true;
  if (a.kind != b.kind) return false;
  if (a.kind != Kind::value) return true;
  if (is_number(a) && is_number(b)) return true;
  return is_single(a) && is_single(b) && a.value.kind == b.value.kind && !is_blob(a);
}

/// What makes values of these kinds comparable, if that is plain.
std::string_view comparison_remedy(const ExpressionType& a, const ExpressionType& b) {
  const auto either = [&a, &b](ScalarKind kind) {
    return (a.kind == Kind::value && a.value.kind == kind) ||
           (b.kind == Kind::value && b.value.kind == kind);
  };
  if (either(ScalarKind::date) && either(ScalarKind::date_time)) {
    return "compare days, date(x), or moments, datetime(x)";
  }
  if (either(ScalarKind::date) && (is_integer(a) || is_integer(b))) return kIntegerDateRemedy;
  if (!either(ScalarKind::string)) return {};
  return text_remedy(a.value.kind == ScalarKind::string ? b.value.kind : a.value.kind);
}

Status check_comparable(const ExpressionType& a, const ExpressionType& b, bool ordered) {
  for (const ExpressionType* side : {&a, &b}) {
    const std::size_t operand = side == &a ? 0 : 1;
    if (is_blob(*side)) {
      return fault("blob", "a Blob is not a query value").with("operand", operand);
    }
    if (is_json(*side) || side->kind == Kind::path) {
      return fault("incomparable", describe(*side) + " cannot be compared")
          .with("operand", operand);
    }
    if (side->kind == Kind::value && !is_single(*side)) {
      return fault("list", fmt::format("{} cannot be compared; ask whether it contains a value",
                                       describe(*side)))
          .with("operand", operand);
    }
  }
  const auto is_element = [](const ExpressionType& type) {
    return type.kind == Kind::node || type.kind == Kind::edge;
  };
  if (!are_comparable(a, b) || (ordered && (is_element(a) || is_element(b)))) {
    const Error error = fault(
        "incomparable", fmt::format("{} and {} cannot be compared", describe(a), describe(b)));
    const std::string_view remedy = comparison_remedy(a, b);
    return remedy.empty() ? error : error.with("remedy", std::string(remedy));
  }
  return Unit{};
}

Status round_beside(const ExpressionType& other, Expression& value) {
  if (!is_kind(other, ScalarKind::f32)) return Unit{};
  BRAID_ASSIGN(value, rounded_to_f32(std::move(value)));
  return Unit{};
}

Result<ExpressionType> compare(Operator op, Operands& operands) {
  Expression& a = operands[0];
  Expression& b = operands[1];
  BRAID_TRY(check_comparable(a.type, b.type, op != Operator::equal && op != Operator::not_equal));
  BRAID_TRY(check_enumeration(a.type, b));
  BRAID_TRY(check_enumeration(b.type, a));
  BRAID_TRY(round_beside(a.type, b));
  BRAID_TRY(round_beside(b.type, a));
  return value_type(ScalarKind::boolean);
}

Result<ExpressionType> contains_element(Operands& operands) {
  Expression& list = operands[0];
  Expression& element = operands[1];
  if (list.type.kind == Kind::null) {
    BRAID_TRY(check_comparable(list.type, element.type, false));
    return value_type(ScalarKind::boolean);
  }
  if (!is_shape(list.type, Shape::list)) {
    return wrong_kind(Operator::contains_element, 0, list, "a list");
  }
  const ExpressionType each = value_type(list.type.value.kind);
  BRAID_TRY(check_comparable(each, element.type, false));
  BRAID_TRY(check_enumeration(element.type, list));
  BRAID_TRY(round_beside(each, element));
  BRAID_TRY(round_beside(element.type, list));
  return value_type(ScalarKind::boolean);
}

Result<ExpressionType> calculate(Operator op, const Operands& operands) {
  BRAID_TRY(expect(op, operands, is_number, "numbers"));
  if (operands[0].type.kind == Kind::null || operands[1].type.kind == Kind::null) {
    return value_type(ScalarKind::f64);
  }
  return value_type(common_number(operands));
}

Result<ExpressionType> change_number(Operator op, const Operands& operands) {
  BRAID_TRY(expect(op, operands, is_number, "a number"));
  const ExpressionType& type = operands[0].type;
  if (type.kind == Kind::null) return value_type(ScalarKind::f64);
  if (is_float(type)) return type;
  const bool keeps = type.value.kind == ScalarKind::u64 && op != Operator::minus;
  return value_type(keeps ? ScalarKind::u64 : ScalarKind::i64);
}

Result<ExpressionType> add_to_time(Operator op, const Operands& operands) {
  const ExpressionType& time = operands[0].type;
  const ExpressionType& count = operands[1].type;
  if (time.kind != Kind::null && !is_time(time)) {
    return fault("kind", "an interval applies to a Date or DateTime, not to " + describe(time));
  }
  if (count.kind != Kind::null && !is_integer(count)) {
    return fault("kind", "an interval takes an integer, not " + describe(count));
  }
  if (op == Operator::add_ms && is_kind(time, ScalarKind::date)) {
    return fault("kind", "a Date has no time of day")
        .with("remedy", "convert it first: datetime(x)");
  }
  return time;
}

Result<ExpressionType> time_difference(const Operands& operands) {
  const ExpressionType& a = operands[0].type;
  const ExpressionType& b = operands[1].type;
  if (is_time(b) && are_comparable(a, b)) return value_type(ScalarKind::i64);
  return fault("kind", fmt::format("{} cannot be subtracted from {}", describe(b), describe(a)))
      .with("remedy", "convert both sides with date(x) or datetime(x)");
}

Result<ExpressionType> to_f32(const Operands& operands) {
  const ExpressionType& type = operands[0].type;
  if (is_shape(type, Shape::list) && columnar::is_numeric(type.value.kind)) {
    return value_type(ScalarKind::f32, Shape::list);
  }
  BRAID_TRY(expect(Operator::to_f32, operands, is_number, "numbers"));
  return value_type(ScalarKind::f32);
}

Result<ExpressionType> substring(const Operands& operands) {
  for (std::size_t i = 0; i < operands.size(); ++i) {
    const ExpressionType& type = operands[i].type;
    if (type.kind == Kind::null || (i == 0 ? is_text(type) : is_integer(type))) continue;
    return wrong_kind(Operator::substring, i, operands[i], "text, then integers");
  }
  return value_type(ScalarKind::string);
}

/// What values of all these types are, where one of them is taken or all stand in a list.
Result<ExpressionType> common(Operator op, Operands& operands) {
  const Expression* first = nullptr;
  bool all_same = true;
  for (std::size_t i = 0; i < operands.size(); ++i) {
    const Expression& operand = operands[i];
    if (operand.type.kind == Kind::null) continue;
    if (operand.type.kind != Kind::value || is_blob(operand.type)) {
      return wrong_kind(op, i, operand, "values");
    }
    if (first == nullptr) first = &operand;
    if (operand.type == first->type) continue;
    all_same = false;
    if (!are_comparable(first->type, operand.type)) {
      return fault("incomparable",
                   fmt::format("{} takes values of one kind, not {} and {}", spelling_of(op),
                               describe(*first), describe(operand)))
          .with("operand", i);
    }
  }
  if (first == nullptr) return ExpressionType{};
  const auto untyped = std::find_if(operands.begin(), operands.end(), is_untyped_list);
  if (untyped != operands.end() && !is_shape(first->type, Shape::list)) {
    return fault("incomparable", fmt::format("{} takes values of one kind, not {} and {}",
                                             spelling_of(op), describe(*first), describe(*untyped)))
        .with("operand", static_cast<std::uint64_t>(untyped - operands.begin()));
  }
  if (all_same) return first->type;
  narrow_literals(op, operands);
  const auto is_f32_or_null = [](const Expression& operand) {
    return operand.type.kind == Kind::null || is_kind(operand.type, ScalarKind::f32);
  };
  if (std::ranges::all_of(operands, is_f32_or_null)) return value_type(ScalarKind::f32);
  return value_type(is_number(first->type) ? common_number(operands) : first->type.value.kind);
}

Result<ExpressionType> list_of(Operands& operands) {
  BRAID_ASSIGN(const ExpressionType type, common(Operator::list, operands));
  if (type.kind == Kind::null) return type;
  if (!is_single(type) || is_json(type)) {
    return wrong_kind(Operator::list, 0, operands[0], "single values");
  }
  return value_type(type.value.kind, Shape::list);
}

}  // namespace

Status check_enumeration(const ExpressionType& enumeration, const Expression& text) {
  if (!is_shape(enumeration, Shape::enumeration)) return Unit{};
  if (text.op == Operator::list) {
    for (const Expression& each : text.operands) BRAID_TRY(check_enumeration(enumeration, each));
    return Unit{};
  }
  if (text.op != Operator::literal) return Unit{};
  const auto check = [&](const Value& value) -> Status {
    const auto* word = value.as<std::string>();
    const auto& values = enumeration.value.enum_values;
    if (word == nullptr || std::binary_search(values.begin(), values.end(), *word)) return Unit{};
    return fault("enumeration", fmt::format("\"{}\" is not a value of {}", *word,
                                            columnar::to_string(enumeration.value)))
        .with("expected", columnar::to_string(enumeration.value));
  };
  const auto* list = text.literal.as<Value::List>();
  if (list == nullptr) return check(text.literal);
  for (const Value& value : *list) BRAID_TRY(check(value));
  return Unit{};
}

Result<ExpressionType> fit_operands(Operator op, Operands& operands) {
  BRAID_TRY(check_arity(op, operands.size()));
  BRAID_TRY(check_untyped_lists(op, operands));
  switch (op) {
    case Operator::all_of:
    case Operator::any_of:
    case Operator::negation:
      BRAID_TRY(expect(op, operands, is_bool, "Bool"));
      return value_type(ScalarKind::boolean);
    case Operator::is_null: return value_type(ScalarKind::boolean);
    case Operator::equal:
    case Operator::not_equal:
    case Operator::less:
    case Operator::less_equal:
    case Operator::greater:
    case Operator::greater_equal: return compare(op, operands);
    case Operator::contains_text:
    case Operator::starts_with:
      BRAID_TRY(expect(op, operands, is_text, "text"));
      return value_type(ScalarKind::boolean);
    case Operator::contains_element: return contains_element(operands);
    case Operator::add:
    case Operator::subtract:
    case Operator::multiply:
    case Operator::divide:
    case Operator::modulo: return calculate(op, operands);
    case Operator::minus:
    case Operator::absolute:
    case Operator::round:
    case Operator::floor:
    case Operator::ceil: return change_number(op, operands);
    case Operator::to_f32: return to_f32(operands);
    case Operator::lower:
    case Operator::upper:
      BRAID_TRY(expect(op, operands, is_text, "text"));
      return value_type(ScalarKind::string);
    case Operator::length:
      if (!is_shape(operands[0].type, Shape::list) && operands[0].type.kind != Kind::path) {
        BRAID_TRY(expect(op, operands, is_text, "text or a list"));
      }
      return value_type(ScalarKind::i64);
    case Operator::substring: return substring(operands);
    case Operator::year:
    case Operator::month:
    case Operator::day:
      BRAID_TRY(expect(op, operands, is_time, "a Date or DateTime"));
      return value_type(ScalarKind::i64);
    case Operator::coalesce: return common(op, operands);
    case Operator::to_date:
    case Operator::to_date_time:
      BRAID_TRY(expect(op, operands, is_text_or_time, "text, a Date or DateTime"));
      return value_type(op == Operator::to_date ? ScalarKind::date : ScalarKind::date_time);
    case Operator::add_months:
    case Operator::add_days:
    case Operator::add_ms: return add_to_time(op, operands);
    case Operator::difference: return time_difference(operands);
    case Operator::list: return list_of(operands);
    default: break;
  }
  BRAID_ASSERT(is_search(op));  // not a leaf
  return fit_search(op, operands);
}

std::string_view text_remedy(ScalarKind kind) {
  if (kind == ScalarKind::date) return "make the text a date: date(\"2026-05-14\")";
  if (kind == ScalarKind::date_time) return "make the text a moment: datetime(\"2026-05-14\")";
  return {};
}

}  // namespace braid::ir
