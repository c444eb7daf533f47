// SPDX-License-Identifier: Apache-2.0
// Expressions.
#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "query/lang/sparql/executor.h"

namespace braid::sparql {
namespace {

/// How to compare `text` with a value of another type, if it looks like a value of that type.
/// Otherwise empty: a predicate may rightly have objects of several types.
std::string_view conversion_for(const Value& text, const Value& other) {
  if (text.type == Type::kDate && other.type == Type::kDateTime)
    return "a date is compared with a dateTime, which never matches; convert one with xsd:date()";
  if (text.type != Type::kString) return {};
  if (other.is_number() && !cast(text, "double").is_error())
    return "a number is compared with a string, which never matches; convert the string with "
           "xsd:integer() or xsd:double()";
  if (other.type == Type::kBoolean && !cast(text, "boolean").is_error())
    return "a boolean is compared with a string, which never matches; convert the string with "
           "xsd:boolean()";
  if (other.is_time() && !(cast(text, "date").is_error() && cast(text, "dateTime").is_error()))
    return "a date or dateTime is compared with a string, which never matches; convert the string "
           "with xsd:date() or xsd:dateTime()";
  if ((other.type == Type::kIri || other.type == Type::kLangString) && other.text() == text.text())
    return "an IRI or a string with a language is compared with a plain string, which never "
           "matches; convert it with STR()";
  return {};
}

}  // namespace

void Executor::note_operands(const Expression& comparison, const Value& left, const Value& right) {
  if (left.is_error() || right.is_error()) return;
  Met& met = comparisons_.try_emplace(&comparison, Met{comparisons_.size()}).first->second;
  const bool can_match = left.type == right.type || (left.is_number() && right.is_number());
  met.can_match = met.can_match || can_match;
  if (can_match || !met.problem.empty()) return;
  std::string_view problem = conversion_for(left, right);
  if (problem.empty()) problem = conversion_for(right, left);
  if (problem.empty()) return;
  std::string place =
      comparison.function != nullptr ? std::string(comparison.function->name) : "IN";
  for (const Variable variable : variables_of(comparison)) {
    const std::string& name = runtime_.operation().variables[variable];
    if (!name.empty()) place += " ?" + name;
  }
  met.problem = fmt::format("in the comparison {}: {}", place, problem);
}

bool Executor::has_mixed_comparison() const {
  return std::ranges::any_of(comparisons_, [](const auto& each) {
    return each.second.can_match && !each.second.problem.empty();
  });
}

Status Executor::check_comparisons() const {
  const Met* first = nullptr;
  for (const auto& [comparison, met] : comparisons_) {
    if (!met.can_match && !met.problem.empty() && (first == nullptr || met.number < first->number))
      first = &met;
  }
  if (first == nullptr) return Unit{};
  return Error(ErrorCode::type_error, first->problem);
}

Id Executor::evaluate_id(const Expression& expression, Row& row) {
  if (expression.kind == Expression::Kind::kNode) return runtime_.id_of(expression.node, row);
  return runtime_.intern(evaluate(expression, row));
}

Value Executor::evaluate(const Expression& expression, Row& row) {
  using enum Expression::Kind;
  const auto& arguments = expression.arguments;
  if (!runtime_.step()) return {};
  switch (expression.kind) {
    case kNode: {
      const Node node = expression.node;
      if (node.is_variable()) return runtime_.value(row[node.index]);
      if (constants_.size() <= node.index) constants_.resize(node.index + 1);
      Value& cached = constants_[node.index];
      if (cached.is_error()) cached = runtime_.value(runtime_.id_of(node, row));
      return cached;
    }
    case kCall: return evaluate_call(expression, row);
    case kOr:
    case kAnd:
    case kIn: return evaluate_logical(expression, row);
    case kIf: {
      const auto truth = evaluate(arguments[0], row).truth();
      return truth ? evaluate(arguments[*truth ? 1 : 2], row) : Value();
    }
    case kCoalesce:
      for (const Expression& argument : arguments) {
        if (Value value = evaluate(argument, row); !value.is_error()) return value;
      }
      break;
    case kBound: return Value::boolean(row[arguments[0].node.index] != 0);
    case kExists:
      return Value::boolean(
          !run(plan_.exists.at(expression.pattern.get()), row, [] { return false; }));
  }
  return {};
}

Value Executor::evaluate_logical(const Expression& expression, Row& row) {
  const bool is_in = expression.kind == Expression::Kind::kIn;
  const bool decisive = expression.kind != Expression::Kind::kAnd;
  const Value sought = is_in ? evaluate(expression.arguments[0], row) : Value();
  bool has_error = false;
  for (const Expression& argument : std::span(expression.arguments).subspan(is_in ? 1 : 0)) {
    const Value value = evaluate(argument, row);
    if (!runtime_.step_over(value)) return {};
    if (is_in && runtime_.operation().kind != Operation::Kind::kQuery)
      note_operands(expression, sought, value);
    const auto truth = is_in ? equals(sought, value) : value.truth();
    if (truth == decisive) return Value::boolean(decisive);
    if (!truth) has_error = true;
  }
  return has_error ? Value() : Value::boolean(!decisive);
}

Value Executor::evaluate_call(const Expression& expression, Row& row) {
  const Function* function = expression.function;
  if (function == nullptr) return {};
  const std::size_t count = expression.arguments.size();
  std::array<Value, 2> few;
  std::vector<Value> many(count > few.size() ? count : 0);
  const std::span<Value> values(many.empty() ? few.data() : many.data(), count);
  datum::Reservation memory(runtime_.budget());
  for (std::size_t i = 0; i < count; ++i) {
    const Value& value = values[i] = evaluate(expression.arguments[i], row);
    if (!function->accepts(i, value)) return {};
    if (!runtime_.step_over(value)) return {};
    if (value.owned && !runtime_.check(memory.grow(value.owned_bytes()))) return {};
  }
  if (runtime_.operation().kind != Operation::Kind::kQuery &&
      base::is_one_of(function->name, {"=", "!=", "<", "<=", ">", ">="}))
    note_operands(expression, values[0], values[1]);
  return function->body({function->name, values, functions_});
}

}  // namespace braid::sparql
