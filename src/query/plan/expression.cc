// SPDX-License-Identifier: Apache-2.0
#include "query/plan/expression.h"

namespace braid::algebra {

Expression literal(datum::Datum value) { return {.value = std::move(value)}; }

Expression slot_value(Slot slot) { return {.kind = Expression::Kind::slot, .slot = slot}; }

Expression parameter(std::size_t index) {
  return {.kind = Expression::Kind::parameter, .slot = static_cast<Slot>(index)};
}

Expression unary(Expression::Kind kind, Expression operand) {
  Expression out{.kind = kind};
  out.operands.push_back(std::move(operand));
  return out;
}

Expression binary(Expression::Kind kind, Expression left, Expression right) {
  Expression out = unary(kind, std::move(left));
  out.operands.push_back(std::move(right));
  return out;
}

Expression property(Expression owner, std::string name) {
  Expression out = unary(Expression::Kind::property, std::move(owner));
  out.names.push_back(std::move(name));
  return out;
}

Expression has_labels(Slot element, std::vector<std::string> labels) {
  Expression out = unary(Expression::Kind::has_labels, slot_value(element));
  out.names = std::move(labels);
  return out;
}

Expression compare(datum::Comparison comparison, Expression left, Expression right) {
  Expression out = binary(Expression::Kind::compare, std::move(left), std::move(right));
  out.comparison = comparison;
  return out;
}

Expression call(std::shared_ptr<const datum::Function> function,
                std::vector<Expression> arguments) {
  Expression out{.kind = Expression::Kind::call};
  out.operands = std::move(arguments);
  out.function = std::move(function);
  return out;
}

}  // namespace braid::algebra
