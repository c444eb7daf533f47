// SPDX-License-Identifier: Apache-2.0
// Comparison and arithmetic.
#include <algorithm>
#include <cmath>
#include <tuple>

#include "query/lang/sparql/value.h"

namespace braid::sparql {
namespace {

Wide instant_of(const Value& value) {
  return value.exact - (Wide{kScale} * 60 * value.zone_minutes.value_or(0));
}
double promoted(const Value& value, Type type) {
  return Value::floating(value.to_double(), type).real;
}

/// kExactEnd on overflow or division by zero.
Wide exact_result(char operation, Wide left, Wide right) {
  bool overflows = false;
  const auto multiply_add = [&](Wide factor, Wide other, Wide added) {
    Wide out = 0;
    if (__builtin_mul_overflow(factor, other, &out) || __builtin_add_overflow(out, added, &out))
      overflows = true;
    return out;
  };
  Wide result = 0;
  if (operation == '*') {
    const Wide fraction = right % kScale;
    result = multiply_add(left, right / kScale,
                          multiply_add(left / kScale, fraction, left % kScale * fraction / kScale));
  } else if (operation != '/') {
    result = multiply_add(right, operation == '-' ? -1 : 1, left);
  } else if (right == 0) {
    overflows = true;
  } else if (right % kScale == 0) {
    result = left / (right / kScale);
  } else {
    result = left / right;
    for (std::int64_t unit = 1; unit < kScale && !overflows; unit *= 10) {
      left = multiply_add(left % right, 10, 0);
      result = multiply_add(result, 10, left / right);
    }
  }
  return overflows ? kExactEnd : result;
}

}  // namespace

Value arithmetic(char operation, const Value& left, const Value& right) {
  if (!left.is_number() || !right.is_number()) return {};
  const Type type =
      std::max({left.type, right.type, operation == '/' ? Type::kDecimal : Type::kInteger});
  if (type <= Type::kDecimal) {
    const Wide result = exact_result(operation, left.exact, right.exact);
    return result > -kExactEnd && result < kExactEnd ? Value{result, 0, type} : Value();
  }
  const double x = promoted(left, type);
  const double y = promoted(right, type);
  if (operation == '+') return Value::floating(x + y, type);
  if (operation == '-') return Value::floating(x - y, type);
  return Value::floating(operation == '*' ? x * y : x / y, type);
}

std::optional<std::partial_ordering> compare(const Value& left, const Value& right) {
  if (left.is_number() && right.is_number()) {
    const Type type = std::max(left.type, right.type);
    if (type <= Type::kDecimal) return left.exact <=> right.exact;
    return promoted(left, type) <=> promoted(right, type);
  }
  if (left.type != right.type) return std::nullopt;
  if (left.type == Type::kString) return left.text() <=> right.text();
  if (left.type != Type::kBoolean && !left.is_time()) return std::nullopt;
  constexpr Wide kZoneMax = Wide{kScale} * 14 * 3600;
  const Wide gap = instant_of(left) - instant_of(right);
  if (left.zone_minutes.has_value() != right.zone_minutes.has_value() && gap >= -kZoneMax &&
      gap <= kZoneMax)
    return std::nullopt;
  return gap <=> Wide{0};
}

std::optional<bool> equals(const Value& left, const Value& right) {
  if (left.is_error() || right.is_error()) return std::nullopt;
  if (const auto order = compare(left, right)) return std::is_eq(*order);
  if (left.type == right.type && left.term() == right.term()) return true;
  if (!left.is_literal() || !right.is_literal() || left.type == Type::kLangString ||
      right.type == Type::kLangString)
    return false;
  // Different terms of an unknown datatype may have the same value.
  if (left.type == right.type || std::max(left.type, right.type) >= Type::kInvalid)
    return std::nullopt;
  return false;
}

std::weak_ordering sort_order(const Value& left, const Value& right) {
  if (left.is_number() && right.is_number()) {
    if (!left.is_floating() && !right.is_floating()) return left.exact <=> right.exact;
    // Several exact numbers round to one double. Ties with it would make the order intransitive.
    const auto order = std::weak_order(left.to_double(), right.to_double());
    return std::is_neq(order) ? order
                              : std::weak_ordering(left.is_floating() <=> right.is_floating());
  }
  if (left.type != right.type && (!left.is_string() || !right.is_string()))
    return left.type <=> right.type;
  if (left.is_error() || left.is_time() || left.type == Type::kBoolean)
    return instant_of(left) <=> instant_of(right);
  const auto key = [](const rdf::Term& term) {
    return std::tie(term.value, term.language, term.datatype);
  };
  return key(left.term()) <=> key(right.term());
}

}  // namespace braid::sparql
