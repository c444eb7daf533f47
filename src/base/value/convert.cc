// SPDX-License-Identifier: Apache-2.0
#include "base/value/convert.h"

#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>

namespace braid::columnar {
namespace {

template <class To, class From>
std::optional<Value> exact_cast(From number) {
  if constexpr (std::is_integral_v<To> && std::is_integral_v<From>) {
    if (std::in_range<To>(number)) return Value(static_cast<To>(number));
  } else if constexpr (std::is_floating_point_v<To> && std::is_floating_point_v<From>) {
    const double wide = number;
    if (std::isfinite(wide) && std::abs(wide) > std::numeric_limits<To>::max()) return std::nullopt;
    const auto cast = static_cast<To>(wide);
    if (std::isnan(wide) || static_cast<double>(cast) == wide) return Value(cast);
  }
  return std::nullopt;
}

template <class From>
std::optional<Value> exact_number(From number, ScalarKind kind) {
  if (kind == ScalarKind::i32) return exact_cast<std::int32_t>(number);
  if (kind == ScalarKind::i64) return exact_cast<std::int64_t>(number);
  if (kind == ScalarKind::u32) return exact_cast<std::uint32_t>(number);
  if (kind == ScalarKind::u64) return exact_cast<std::uint64_t>(number);
  return kind == ScalarKind::f32 ? exact_cast<float>(number) : exact_cast<double>(number);
}

}  // namespace

bool is_readable_as(const PropertyType& from, const PropertyType& to) {
  const auto stored_shape = [](Shape shape) {
    return shape == Shape::enumeration ? Shape::scalar : shape;
  };
  if (stored_shape(from.shape) != stored_shape(to.shape) || from.vector_size != to.vector_size)
    return false;
  if (from.kind == ScalarKind::i32 && to.kind == ScalarKind::i64) return true;
  if (from.kind == ScalarKind::u32 && (to.kind == ScalarKind::u64 || to.kind == ScalarKind::i64))
    return true;
  return from.kind == to.kind || (from.kind == ScalarKind::f32 && to.kind == ScalarKind::f64);
}

Value convert_exactly(Value value, ScalarKind kind) {
  if (!is_numeric(kind)) return value;
  if (const auto* const list = value.as<Value::List>()) {
    Value::List converted;
    for (const Value& member : *list) converted.push_back(convert_exactly(member, kind));
    return converted;
  }
  const auto convert = [kind]<class T>(const T& held) -> std::optional<Value> {
    if constexpr (std::is_arithmetic_v<T> && !std::is_same_v<T, bool>) {
      return exact_number(held, kind);
    } else {
      return std::nullopt;
    }
  };
  std::optional<Value> converted = std::visit(convert, value.variant());
  return converted ? *std::move(converted) : std::move(value);
}

}  // namespace braid::columnar
