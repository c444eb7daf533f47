// SPDX-License-Identifier: Apache-2.0
// Expressions.
#include "query/lang/sparql/executor.h"

namespace braid::sparql {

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
  return function->body({function->name, values, functions_});
}

}  // namespace braid::sparql
