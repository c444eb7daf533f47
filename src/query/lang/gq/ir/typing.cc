// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/typing.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "query/lang/gq/ir/operand_rules.h"
#include "query/lang/gq/ir/precision.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/variables.h"

namespace braid::ir {
namespace {

using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;
using Kind = ExpressionType::Kind;
using Operands = std::vector<Expression>;

/// A list of literals of one kind, as one value; nothing if it is not that.
std::optional<Value> folded_list(const Operands& operands, const ExpressionType& type) {
  Value::List elements;
  elements.reserve(operands.size());
  for (const Expression& operand : operands) {
    const bool same = operand.op == Operator::literal && operand.type.kind == Kind::value &&
                      operand.type.value.kind == type.value.kind;
    if (!same) return std::nullopt;
    elements.push_back(operand.literal);
  }
  return Value(std::move(elements));
}

/// -number; nothing if it is of a kind that literals of no language have. `range` where there is no
/// such number.
Result<std::optional<Value>> folded_minus(const Value& number) {
  constexpr std::int64_t kMin = std::numeric_limits<std::int64_t>::min();
  constexpr std::uint64_t kMinMagnitude = std::uint64_t{1} << 63U;
  if (const auto* value = number.as<double>()) return std::optional(Value(-*value));
  const auto* value = number.as<std::int64_t>();
  if (value != nullptr && *value != kMin) return std::optional(Value(-*value));
  const auto* large = number.as<std::uint64_t>();
  if (large != nullptr && *large < kMinMagnitude) {
    return std::optional(Value(-static_cast<std::int64_t>(*large)));
  }
  if (large != nullptr && *large == kMinMagnitude) return std::optional(Value(kMin));
  if (value == nullptr && large == nullptr) return std::optional<Value>();
  return fault("range", "this number is beyond the range of I64").with("expected", "I64");
}

}  // namespace

Expression literal(Value value) {
  Expression out;
  out.type = type_of_literal(value);
  out.literal = std::move(value);
  return out;
}

Expression parameter(const std::vector<Parameter>& parameters, std::size_t index) {
  BRAID_ASSERT(index < parameters.size());
  Expression out;
  out.op = Operator::parameter;
  out.type = type_of_values(parameters[index].type);
  out.index = index;
  return out;
}

Expression property(const std::vector<Variable>& variables, std::size_t index, std::size_t property,
                    const schema::Schema& schema) {
  BRAID_ASSERT(index < variables.size());
  const schema::Property* const declared = property_at(schema, variables[index], property);
  BRAID_ASSERT(declared != nullptr);
  Expression out;
  out.op = Operator::property;
  out.type = type_of_values(declared->type);
  out.index = index;
  out.property = property;
  return out;
}

Expression variable(const std::vector<Variable>& variables, std::size_t index, Operator op) {
  BRAID_ASSERT(index < variables.size());
  const bool is_edge = variables[index].kind == Variable::Kind::edge;
  Expression out;
  out.op = op;
  out.index = index;
  if (op == Operator::variable) {
    out.type.kind = is_edge ? Kind::edge : Kind::node;
    if (variables[index].kind == Variable::Kind::path) out.type.kind = Kind::path;
    return out;
  }
  BRAID_ASSERT(op == Operator::row_id || op == Operator::type_name ||
               (is_edge && (op == Operator::source_id || op == Operator::target_id)));
  out.type = value_type(ScalarKind::string);
  return out;
}

Expression now() {
  Expression out;
  out.op = Operator::now;
  out.type = value_type(ScalarKind::date_time);
  return out;
}

Result<Expression> exists(Pattern pattern) {
  Expression out;
  out.op = Operator::exists;
  out.type = value_type(ScalarKind::boolean);
  out.depth = 1 + depth_of(pattern);
  BRAID_TRY(check_depth(out.depth));  // N2
  out.pattern = std::make_shared<const Pattern>(std::move(pattern));
  return out;
}

Result<Expression> block(std::shared_ptr<const Pattern> pattern, Aggregate aggregate) {
  Expression out;
  out.op = Operator::block;
  out.type = aggregate.type;
  out.depth = 1 + std::max(depth_of(*pattern), aggregate.argument.depth);
  BRAID_TRY(check_depth(out.depth));  // N2
  out.pattern = std::move(pattern);
  out.aggregate = std::make_shared<const Aggregate>(std::move(aggregate));
  return out;
}

Expression result(Operator op, std::size_t index, ExpressionType type) {
  BRAID_ASSERT(op == Operator::group_key || op == Operator::aggregate || op == Operator::output);
  Expression out;
  out.op = op;
  out.type = std::move(type);
  out.index = index;
  return out;
}

Result<Expression> make(Operator op, std::vector<Expression> operands) {
  Expression out;
  out.op = op;
  BRAID_ASSIGN(out.type, fit_operands(op, operands));  // N1
  BRAID_ASSIGN(auto split, split_by_precision(op, operands));
  if (split) return *std::move(split);
  if (!operands.empty()) out.span = operands.front().span;
  if (op == Operator::minus && operands[0].op == Operator::literal) {
    BRAID_ASSIGN(auto folded, folded_minus(operands[0].literal));
    if (folded) {
      Expression number = literal(*std::move(folded));
      number.span = out.span;
      return number;
    }
  }
  if (op == Operator::list) {
    if (auto folded = folded_list(operands, out.type)) {
      Expression list = literal(*std::move(folded));
      list.span = out.span;
      return list;
    }
  }
  for (const Expression& operand : operands) {
    out.depth = std::max(out.depth, operand.depth + 1);
  }
  BRAID_TRY(check_depth(out.depth));  // N2
  out.operands = std::move(operands);
  return out;
}

Result<Aggregate> aggregate(AggregateFunction function, bool distinct, Expression argument) {
  const ExpressionType& type = argument.type;
  const bool is_null = type.kind == Kind::null && !is_untyped_list(argument);
  const bool is_value = is_null || (is_single(type) && !is_blob(type) && !is_json(type));
  const auto refuse = [&](std::string_view expected) {
    return fault(
               is_blob(type) ? "blob" : "kind",
               fmt::format("{} takes {}, not {}", name_of(function), expected, describe(argument)))
        .with("expected", std::string(expected));
  };
  Aggregate out{function, distinct, {}, type};
  switch (function) {
    case AggregateFunction::count:
      if (is_blob(type)) return refuse("values, nodes or edges");
      out.type = value_type(ScalarKind::i64);
      break;
    case AggregateFunction::sum:
    case AggregateFunction::average:
      if (!is_null && !is_number(type)) return refuse("numbers");
      out.type = value_type(ScalarKind::f64);
      if (function == AggregateFunction::sum && is_integer(type)) {
        out.type = value_type(is_kind(type, ScalarKind::u64) ? ScalarKind::u64 : ScalarKind::i64);
      }
      break;
    case AggregateFunction::minimum:
    case AggregateFunction::maximum:
      if (!is_value) return refuse("single values");
      break;
    case AggregateFunction::collect:
      if (!is_value) return refuse("single values");
      if (!is_null) out.type = value_type(type.value.kind, Shape::list);
      break;
  }
  out.argument = std::move(argument);
  return out;
}

Status check_column(const Expression& value) {
  if (is_blob(value.type)) return fault("blob", "a Blob is not a query value");
  if (!is_untyped_list(value)) return Unit{};
  return fault("kind", "a list without values has no type to return");
}

Status check_order(const Expression& value) {
  BRAID_TRY(check_column(value));
  if (value.type.kind == Kind::null || (is_single(value.type) && !is_json(value.type))) {
    return Unit{};
  }
  return fault("incomparable", fmt::format("{} has no order", describe(value.type)));
}

Status check_assignable(const PropertyType& property, const Expression& value) {
  const ExpressionType& type = value.type;
  if (type.kind == Kind::null && !is_untyped_list(value)) return Unit{};
  const bool both_numbers = columnar::is_numeric(property.kind) && type.kind == Kind::value &&
                            columnar::is_numeric(type.value.kind);
  const bool same_kind = type.kind == Kind::value && type.value.kind == property.kind;
  bool fits = false;
  if (property.kind == ScalarKind::json) {
    fits = is_untyped_list(value) || (type.kind == Kind::value && !is_blob(type));
  } else if (property.shape == Shape::vector) {
    const auto* literals = value.literal.as<Value::List>();
    fits = is_shape(type, Shape::vector)
               ? type.value.vector_size == property.vector_size
               : is_shape(type, Shape::list) && both_numbers &&
                     (literals == nullptr || literals->size() == property.vector_size);
  } else if (property.shape == Shape::list) {
    fits = is_untyped_list(value) || (is_shape(type, Shape::list) && (same_kind || both_numbers));
  } else {
    fits = is_single(type) && (same_kind || both_numbers);
  }
  if (!fits) {
    const Error error = fault("kind", fmt::format("expected {}, found {}",
                                                  columnar::to_string(property), describe(value)))
                            .with("expected", columnar::to_string(property))
                            .with("actual", describe(value));
    if (property.kind == ScalarKind::date && columnar::is_integer(type.value.kind)) {
      return error.with("remedy", std::string(kIntegerDateRemedy));
    }
    const std::string_view remedy = text_remedy(property.kind);
    const bool is_plain = property.shape == Shape::scalar && is_text(type) && !remedy.empty();
    return is_plain ? error.with("remedy", std::string(remedy)) : error;
  }
  return check_enumeration(type_of_values(property), value);
}

}  // namespace braid::ir
