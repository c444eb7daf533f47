// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/guards.h"

#include <algorithm>

#include "query/datum/compare.h"
#include "query/plan/comparison_watch.h"
#include "query/plan/optimizer/scope.h"

namespace braid::optimizer {
namespace {

using Kind = Expression::Kind;
using ParameterValues = std::span<const datum::Datum>;

enum class Outcome : char { kUnknown, kNull, kFalse, kTrue, kOther };

/// Only for the usual forms of a guard, and only if evaluating it cannot fail.
std::optional<datum::Datum> guard_value(const Expression& guard, ParameterValues parameters) {
  using datum::Datum;
  using datum::Type;
  if (guard.kind == Kind::literal) return guard.value;
  if (guard.kind == Kind::parameter && guard.slot < parameters.size())
    return parameters[guard.slot];
  auto first = guard.operands.empty() ? std::nullopt : guard_value(guard.operands[0], parameters);
  if (!first) return first;
  if (guard.kind == Kind::is_null) return Datum::boolean(first->is_null());
  if (guard.kind == Kind::negation && first->is(Type::boolean))
    return Datum::boolean(!first->is_true());
  if (guard.kind == Kind::property && first->is(Type::map)) {
    const Datum* const member = first->find(guard.names[0]);
    return member == nullptr ? Datum() : *member;
  }
  if (guard.function && guard.function->name == "size" && first->is(Type::list))
    return Datum::integer(std::ssize(first->elements()));
  if (guard.kind != Kind::compare || guard.assumes_utc()) return std::nullopt;
  const auto second = guard_value(guard.operands[1], parameters);
  if (second && algebra::is_misspelt(*first, *second)) return std::nullopt;  // a write is refused
  const auto holds = second ? datum::compare(guard.comparison, *first, *second) : std::nullopt;
  return holds ? std::optional(Datum::boolean(*holds)) : std::nullopt;
}

bool starts_with_parameter(const Expression& value) {
  return value.kind == Kind::parameter ||
         (!value.operands.empty() && starts_with_parameter(value.operands[0]));
}

Outcome outcome_of(const Expression& guard, ParameterValues parameters) {
  const auto value = guard_value(guard, parameters);
  if (!value) return Outcome::kUnknown;
  if (!value->is(datum::Type::boolean)) return value->is_null() ? Outcome::kNull : Outcome::kOther;
  return value->is_true() ? Outcome::kTrue : Outcome::kFalse;
}

bool is_guarded(const Expression& value) {
  return (value.kind == Kind::any_of || value.kind == Kind::coalesce ||
          value.kind == Kind::choice) &&
         std::ranges::any_of(value.operands, starts_with_parameter);
}

/// Whether OR could not reject the type of its value.
bool is_predicate(const Expression& value) {
  const Kind kind = value.kind;
  return kind == Kind::all_of || kind == Kind::any_of || kind == Kind::has_labels ||
         kind == Kind::exists || (kind >= Kind::negation && kind <= Kind::starts_with);
}

/// Drops the operands that cannot matter.
void drop_decided_operands(Expression& value, ParameterValues parameters) {
  std::vector<Expression> all = std::exchange(value.operands, {});
  std::vector<Expression>& kept = value.operands;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const Outcome outcome = outcome_of(all[i], parameters);
    const bool is_last = i + 1 == all.size();
    if (value.kind == Kind::any_of && outcome == Outcome::kTrue && !algebra::can_fail(value)) {
      kept = {algebra::literal(datum::Datum::boolean(true))};
      return;
    }
    if (value.kind == Kind::any_of) {
      if (outcome != Outcome::kFalse || (is_last && kept.empty()))
        kept.push_back(std::move(all[i]));
    } else if (value.kind == Kind::coalesce || is_last) {
      if (outcome != Outcome::kNull || is_last) kept.push_back(std::move(all[i]));
      if (outcome > Outcome::kNull) return;
    } else if (outcome == Outcome::kFalse) {
      ++i;
    } else {
      if (outcome != Outcome::kTrue) kept.push_back(std::move(all[i]));
      kept.push_back(std::move(all[++i]));
      if (outcome == Outcome::kTrue) return;
    }
  }
}

void resolve_expression(Expression& value, bool is_condition, ParameterValues parameters) {
  const bool has_guards = is_condition && is_guarded(value);
  if (has_guards) drop_decided_operands(value, parameters);
  for (Expression& operand : value.operands) resolve_expression(operand, is_condition, parameters);
  if (value.relation) {
    Relation inner = *value.relation;
    resolve_guards(inner, parameters);
    value.relation = std::make_shared<const Relation>(std::move(inner));
  }
  if (!has_guards || value.operands.size() != 1) return;
  Expression& only = value.operands[0];
  if (value.kind != Kind::any_of || is_predicate(only) ||
      (only.kind == Kind::literal && only.value.is_true())) {
    if (value.watch != nullptr) {
      only.watch = value.watch;
      only.watched_side = value.watched_side;
    }
    value = Expression(std::move(only));
  }
}

}  // namespace

std::vector<const Expression*> guarded_expressions(const Relation& relation) {
  std::vector<const Expression*> out;
  const std::function<void(const Expression&)> add = [&](const Expression& value) {
    if (is_guarded(value)) out.push_back(&value);
    std::ranges::for_each(value.operands, std::cref(add));
  };
  const auto in_conditions = [&](const Operator& op) {
    if (!algebra::is<algebra::Match, algebra::Filter>(op)) return;
    for (const Expression* const each : algebra::parts_of(op).expressions) add(*each);
  };
  algebra::visit_all(relation, {.on_operator = in_conditions});
  return out;
}

std::string guard_outcomes(std::span<const Expression* const> guarded, ParameterValues parameters) {
  std::string out;
  for (const Expression* const value : guarded) {
    for (const Expression& operand : value->operands)
      out.push_back(static_cast<char>(outcome_of(operand, parameters)));
  }
  return out;
}

void resolve_guards(Relation& relation, ParameterValues parameters) {
  for (Operator& op : relation) {
    const auto parts = algebra::parts_of(op);
    for (Expression* const each : parts.expressions)
      resolve_expression(*each, algebra::is<algebra::Match, algebra::Filter>(op), parameters);
    for (Relation* const inner : parts.relations) resolve_guards(*inner, parameters);
  }
}

}  // namespace braid::optimizer
