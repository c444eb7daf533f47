// SPDX-License-Identifier: Apache-2.0
#include "base/value/number.h"

#include <cmath>
#include <limits>
#include <type_traits>
#include <utility>

#include "base/util/assert.h"
#include "base/value/document.h"

namespace braid::columnar {
namespace {

/// Beyond it a double no longer tells neighbouring integers apart.
constexpr double kExactIntegerMax = 9007199254740992.0;

template <class Integer, class Number>
std::optional<Value> as_integer(Number number) {
  if constexpr (std::is_floating_point_v<Number>) {
    const auto wide = static_cast<double>(number);
    if (!(std::fabs(wide) <= kExactIntegerMax) || std::trunc(wide) != wide) return std::nullopt;
    return as_integer<Integer>(static_cast<std::int64_t>(wide));
  } else {
    if (!std::in_range<Integer>(number)) return std::nullopt;
    return Value(static_cast<Integer>(number));
  }
}

template <class Float, class Number>
std::optional<Value> as_float(Number number) {
  if constexpr (std::is_floating_point_v<Number>) {
    const auto size = static_cast<double>(std::fabs(number));
    // Below this a number rounds to the largest F32, as its printed form 3.4028235e38 must.
    constexpr double kF32Overflow = 0x1.ffffffp127;
    if (std::is_same_v<Float, float> && size >= kF32Overflow && !std::isinf(size)) {
      return std::nullopt;
    }
    return Value(static_cast<Float>(number));
  } else {
    const auto converted = static_cast<Float>(number);
    // The comparison is exact: long double has the 64 bits that any of our integers needs.
    static_assert(std::numeric_limits<long double>::digits >= 64);
    if (static_cast<long double>(converted) != static_cast<long double>(number)) {
      return std::nullopt;
    }
    return Value(converted);
  }
}

template <class Number>
std::optional<Value> as_kind(Number number, ScalarKind kind) {
  switch (kind) {
    case ScalarKind::i32: return as_integer<std::int32_t>(number);
    case ScalarKind::u32: return as_integer<std::uint32_t>(number);
    case ScalarKind::i64: return as_integer<std::int64_t>(number);
    case ScalarKind::u64: return as_integer<std::uint64_t>(number);
    case ScalarKind::f32: return as_float<float>(number);
    case ScalarKind::f64: return as_float<double>(number);
    default: return std::nullopt;
  }
}

/// `visit(number)` of what is one; false otherwise.
template <class Visit>
bool visit_number(const Value& value, const Visit& visit) {
  return std::visit(
      [&visit](const auto& held) {
        using T = std::decay_t<decltype(held)>;
        constexpr bool is_number = std::is_arithmetic_v<T> && !std::is_same_v<T, bool>;
        if constexpr (is_number) visit(held);
        return is_number;
      },
      value.variant());
}

std::optional<Value> stored_number(const Value& value, ScalarKind kind) {
  if (is_integer(kind)) return number_as(value, kind);
  std::optional<Value> out;
  visit_number(value, [&](auto held) {
    if constexpr (std::is_floating_point_v<decltype(held)>) {
      out = as_kind(held, kind);
    } else {  // not by way of a double: what is rounded twice may not be the nearest
      out = kind == ScalarKind::f32 ? Value(static_cast<float>(held))
                                    : Value(static_cast<double>(held));
    }
  });
  return out;
}

std::optional<Value> stored_vector(const Value::List& list) {
  Value::Vector out;
  out.reserve(list.size());
  for (const Value& element : list) {
    const auto number = stored_number(element, ScalarKind::f32);
    if (!number) return std::nullopt;
    out.push_back(*number->as<float>());
  }
  return Value(std::move(out));
}

}  // namespace

std::optional<Value> number_as(const Value& value, ScalarKind kind) {
  BRAID_ASSERT(is_numeric(kind));
  std::optional<Value> out;
  visit_number(value, [&](auto held) { out = as_kind(held, kind); });
  return out;
}

std::optional<float> nearest_f32(const Value& value) {
  const auto nearest = stored_number(value, ScalarKind::f32);
  return nearest ? std::optional(*nearest->as<float>()) : std::nullopt;
}

std::optional<Value> stored_as(const Value& value, const PropertyType& type) {
  if (type.kind == ScalarKind::json) {
    Result<Value> document = canonical_document(value);
    if (!document) return value;  // check_value() rejects it
    return *std::move(document);
  }
  if (value.is_null() || !is_numeric(type.kind)) return value;
  if (const auto floats = floats_of(value); floats && type.shape == Shape::vector) {
    Value::Vector singles = floats->singles();
    if (FloatSpan(std::span<const float>(singles)).is_finite()) return Value(std::move(singles));
  }
  const auto* list = value.as<Value::List>();
  if (type.shape == Shape::vector) return list == nullptr ? value : stored_vector(*list);
  if (type.shape != Shape::list || list == nullptr) return stored_number(value, type.kind);
  Value::List out;
  out.reserve(list->size());
  for (const Value& element : *list) {
    auto number = stored_number(element, type.kind);
    if (!number) return std::nullopt;
    out.push_back(*std::move(number));
  }
  return Value(std::move(out));
}

}  // namespace braid::columnar
