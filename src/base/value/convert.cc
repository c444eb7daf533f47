// SPDX-License-Identifier: Apache-2.0
#include "base/value/convert.h"

#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "base/value/value_codec.h"
#include "base/value/value_text.h"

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
  } else if constexpr (std::is_same_v<To, double>) {
    const auto cast = static_cast<double>(number);
    // The largest integers round up to a power of two that their type lacks.
    const double end = std::ldexp(1.0, std::numeric_limits<From>::digits);
    if (cast < end && static_cast<From>(cast) == number) return Value(cast);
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

/// A whole number prints as the integer that it may have been widened from.
template <class Number>
std::string widened_number_text(Number number) {
  if constexpr (std::is_integral_v<Number>) {
    return std::to_string(number);
  } else {
    if (std::trunc(number) != number || std::abs(number) >= 0x1p64F) return float_text(number);
    std::array<char, 32> digits{};
    char* const end = digits.data() + digits.size();
    return {digits.data(),
            std::to_chars(digits.data(), end, number, std::chars_format::fixed, 0).ptr};
  }
}

std::optional<Value> widened_scalar(const Value& value, ScalarKind kind) {
  constexpr std::int64_t kMsOfOneDay = 86'400'000;
  const auto widen = [kind]<class T>(const T& held) -> std::optional<Value> {
    if constexpr (std::is_same_v<T, bool>) {
      if (kind == ScalarKind::string) return Value(std::string(held ? "true" : "false"));
    } else if constexpr (std::is_arithmetic_v<T>) {
      if (is_numeric(kind)) return exact_number(held, kind);
      if (kind == ScalarKind::string) return Value(widened_number_text(held));
      if constexpr (!std::is_same_v<T, std::int64_t> && !std::is_same_v<T, double>) {
        const ScalarKind widest = std::is_integral_v<T> ? ScalarKind::i64 : ScalarKind::f64;
        if (kind == ScalarKind::json) return exact_number(held, widest).value_or(Value(held));
      }
    } else if constexpr (std::is_same_v<T, Date> || std::is_same_v<T, DateTime>) {
      if (kind == ScalarKind::string) return Value(to_text(held));
      if constexpr (std::is_same_v<T, Date>) {
        if (kind == ScalarKind::date_time) return Value(DateTime{held.days * kMsOfOneDay});
      }
    }
    return std::nullopt;
  };
  return std::visit(widen, value.variant());
}

template <class Number>
Value leading_number(const std::string& text) {
  Number number{};
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

/// The value of `kind` that could have been widened to this one. The caller verifies that.
Value narrowed_guess(const Value& value, ScalarKind kind) {
  if (const auto* const list = value.as<Value::List>()) {
    Value::List members;
    for (const Value& member : *list) members.push_back(narrowed_guess(member, kind));
    return members;
  }
  const bool is_time = kind == ScalarKind::date || kind == ScalarKind::date_time;
  if (const auto* const text = value.as<std::string>()) {
    if (kind == ScalarKind::boolean) return *text == "true";
    if (kind == ScalarKind::f32) return leading_number<float>(*text);
    if (kind == ScalarKind::f64) return leading_number<double>(*text);
    if (is_integer(kind)) {
      return convert_exactly(text->starts_with('-') ? leading_number<std::int64_t>(*text)
                                                    : leading_number<std::uint64_t>(*text),
                             kind);
    }
    if (!is_time) return value;
    const Result<DateTime> time = parse_date_time(*text);
    return time ? narrowed_guess(*time, kind) : value;
  }
  if (const auto* const time = value.as<DateTime>(); time != nullptr && kind == ScalarKind::date) {
    const std::optional<Date> day = date_of(*time);
    return day ? Value(*day) : value;
  }
  if (const auto* const real = value.as<double>(); real != nullptr && is_integer(kind)) {
    if (*real >= 0 && *real < 0x1p64)
      return convert_exactly(static_cast<std::uint64_t>(*real), kind);
    if (*real < 0 && *real >= -0x1p63)
      return convert_exactly(static_cast<std::int64_t>(*real), kind);
  }
  return is_numeric(kind) ? convert_exactly(value, kind) : value;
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

bool is_widening(const PropertyType& from, const PropertyType& to) {
  using enum ScalarKind;
  if (is_readable_as(from, to)) return true;
  if (from.shape == Shape::vector || to.shape == Shape::vector || to.shape == Shape::enumeration)
    return false;
  if (to.kind == json) return is_numeric(from.kind) || from.kind == boolean || from.kind == string;
  if ((from.shape == Shape::list) != (to.shape == Shape::list)) return false;
  if (to.kind == string) return from.kind != blob && from.kind != json;
  if (is_integer(from.kind)) return to.kind == i64 || to.kind == u64 || to.kind == f64;
  return from.kind == date && to.kind == date_time;
}

Value convert_exactly(Value value, ScalarKind kind) {
  if (const auto* const list = value.as<Value::List>()) {
    if (!is_numeric(kind) && (list->empty() || !widened_scalar(list->front(), kind))) return value;
    Value::List converted;
    for (const Value& member : *list) converted.push_back(convert_exactly(member, kind));
    return converted;
  }
  std::optional<Value> converted = widened_scalar(value, kind);
  return converted ? *std::move(converted) : std::move(value);
}

Value convert_between(Value value, const PropertyType& from, const PropertyType& to) {
  if (from.kind == to.kind) return value;
  if (is_widening(from, to)) return convert_exactly(std::move(value), to.kind);
  Value narrowed = narrowed_guess(value, to.kind);
  if (same_value(convert_exactly(narrowed, from.kind), value)) return narrowed;
  return value;
}

}  // namespace braid::columnar
