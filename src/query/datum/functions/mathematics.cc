// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <charconv>
#include <cmath>
#include <numbers>

#include <fmt/format.h>

#include "base/temporal/fields.h"
#include "base/util/ascii.h"
#include "query/datum/functions/registry.h"

namespace braid::functions {
namespace {

struct RealFunction {
  const char* name;
  double (*compute)(double);
};
constexpr RealFunction kRealFunctions[] = {
    {"ceil", [](double x) { return std::ceil(x); }},
    {"ceiling", [](double x) { return std::ceil(x); }},
    {"floor", [](double x) { return std::floor(x); }},
    {"sqrt", [](double x) { return std::sqrt(x); }},
    {"exp", [](double x) { return std::exp(x); }},
    {"log", [](double x) { return std::log(x); }},
    {"ln", [](double x) { return std::log(x); }},
    {"log10", [](double x) { return std::log10(x); }},
    {"sin", [](double x) { return std::sin(x); }},
    {"cos", [](double x) { return std::cos(x); }},
    {"tan", [](double x) { return std::tan(x); }},
    {"cot", [](double x) { return 1 / std::tan(x); }},
    {"asin", [](double x) { return std::asin(x); }},
    {"acos", [](double x) { return std::acos(x); }},
    {"atan", [](double x) { return std::atan(x); }},
    {"sinh", [](double x) { return std::sinh(x); }},
    {"cosh", [](double x) { return std::cosh(x); }},
    {"coth", [](double x) { return x == 0 ? std::nan("") : 1 / std::tanh(x); }},
    {"tanh", [](double x) { return std::tanh(x); }},
    {"haversin", [](double x) { return (1 - std::cos(x)) / 2; }},
    {"degrees", [](double x) { return x * (180 / std::numbers::pi); }},
    {"radians", [](double x) { return x * (std::numbers::pi / 180); }},
};

Result<Datum> absolute(const Call& call) {
  if (call[0].is(Type::real)) return Datum::real(std::abs(call[0].as_real()));
  if (wide_of(call[0]) >= 0) return call[0];
  return checked_integer(-wide_of(call[0]), call.label);
}

Result<Datum> sign_of(const Call& call) {
  const double value = call[0].as_real();
  return Datum::integer(value > 0 ? 1 : value < 0 ? -1 : 0);
}

Result<Datum> is_nan(const Call& call) { return Datum::boolean(std::isnan(call[0].as_real())); }
Result<Datum> angle(const Call& call) {
  return Datum::real(std::atan2(call[0].as_real(), call[1].as_real()));
}
Result<Datum> constant_e(const Call& /*call*/) { return Datum::real(std::numbers::e); }
Result<Datum> constant_pi(const Call& /*call*/) { return Datum::real(std::numbers::pi); }

/// `digits * 10^exponent`
struct Decimal {
  std::int64_t digits = 0;
  std::int64_t exponent = 0;
};

/// The shortest decimal that reads back as the magnitude of a finite value.
Decimal shortest_decimal(double value) {
  std::array<char, 32> text{};
  const char* end = std::to_chars(text.data(), text.data() + text.size(), std::abs(value),
                                  std::chars_format::scientific)
                        .ptr;
  Decimal out;
  std::int64_t count = 0;
  const char* at = text.data();
  for (; *at != 'e'; ++at) {
    if (*at == '.') continue;
    out.digits = out.digits * 10 + (*at - '0');
    ++count;
  }
  std::from_chars(at + (at[1] == '+' ? 2 : 1), end, out.exponent);
  out.exponent -= count - 1;
  return out;
}

/// Whether `digits / unit` is rounded away from zero.
Result<bool> rounds_away(std::string_view mode, std::int64_t digits, std::int64_t unit,
                         bool is_negative) {
  using base::same_name;
  const std::int64_t rest = digits % unit;
  if (same_name(mode, "HALF_UP")) return 2 * rest >= unit;
  if (same_name(mode, "HALF_DOWN")) return 2 * rest > unit;
  if (same_name(mode, "HALF_EVEN")) return 2 * rest + digits / unit % 2 > unit;
  if (same_name(mode, "UP")) return rest != 0;
  if (same_name(mode, "DOWN")) return false;
  if (same_name(mode, "CEILING")) return rest != 0 && !is_negative;
  if (same_name(mode, "FLOOR")) return rest != 0 && is_negative;
  return temporal::invalid(
      temporal::excerpt(mode) +
      " is not a rounding mode; use UP, DOWN, CEILING, FLOOR, HALF_UP, HALF_DOWN or HALF_EVEN");
}

/// Rounds the number as it is printed, so that 1.005 becomes 1.01.
Result<Datum> rounded(const Call& call) {
  const double value = call[0].as_real();
  if (!std::isfinite(value)) return call[0];
  const std::int64_t places =
      call.size > 1 ? std::clamp<std::int64_t>(clamped(call[1]), -400, 400) : 0;
  if (places == 0 && call.size < 3) {
    const double below = std::floor(value);
    return Datum::real(below + (value - below >= 0.5 ? 1 : 0));
  }
  const Decimal decimal = shortest_decimal(value);
  std::int64_t unit = 1;
  // A double has at most 17 digits, so dropping 18 has the same effect as dropping more.
  for (std::int64_t i = 0; i < 18 && i < -places - decimal.exponent; ++i) unit *= 10;
  BRAID_ASSIGN(const bool away, rounds_away(call.size == 3 ? call[2].text() : "HALF_UP",
                                            decimal.digits, unit, value < 0));
  if (unit == 1) return Datum::real(value);
  const std::string text = fmt::format("{}e{}", decimal.digits / unit + (away ? 1 : 0), -places);
  const auto magnitude =
      base::leading_number<double>(text, HUGE_VAL);  // stays if the text is out of range
  return Datum::real(value < 0 && magnitude != 0 ? -magnitude : magnitude);
}

/// SplitMix64.
std::uint64_t next_random(const Call& call) {
  std::uint64_t word = call.context.random += 0x9E3779B97F4A7C15U;
  word = (word ^ (word >> 30U)) * 0xBF58476D1CE4E5B9U;
  word = (word ^ (word >> 27U)) * 0x94D049BB133111EBU;
  return word ^ (word >> 31U);
}

Result<Datum> random_real(const Call& call) {
  return Datum::real(static_cast<double>(next_random(call) >> 11U) * 0x1p-53);
}

Result<Datum> random_uuid(const Call& call) {
  // The generator has only 64 bits of state. With the time, statements that happen to pass through
  // the same state still get different values.
  const std::uint64_t high = next_random(call);
  const std::uint64_t low = next_random(call) + static_cast<std::uint64_t>(call.context.now_ms());
  return Datum::string(fmt::format("{:08x}-{:04x}-4{:03x}-{:04x}-{:012x}", high >> 32U,
                                   high >> 16U & 0xFFFFU, high & 0xFFFU, low >> 50U | 0x8000U,
                                   low & 0xFFFF'FFFF'FFFFU));
}

}  // namespace

void add_mathematics(Registry& registry) {
  for (const RealFunction& function : kRealFunctions) {
    registry.scalar(function.name, {kNumber}, kReal, [function](const Call& call) {
      return Datum::real(function.compute(call[0].as_real()));
    });
  }
  registry.scalar("abs", {kNumber}, kNumber, absolute);
  registry.scalar("sign", {kNumber}, kInteger, sign_of);
  registry.scalar("isNaN", {kNumber}, kBoolean, is_nan);
  registry.scalar("atan2", {kNumber, kNumber}, kReal, angle);
  registry.scalar("round", {kNumber, kInteger, kString}, kReal, rounded, {.optional = 2});
  registry.scalar("e", {}, kReal, constant_e, {.can_fail = false});
  registry.scalar("pi", {}, kReal, constant_pi, {.can_fail = false});
  registry.scalar("rand", {}, kReal, random_real, {.is_volatile = true, .can_fail = false});
  registry.scalar("randomUUID", {}, kString, random_uuid, {.is_volatile = true, .can_fail = false});
}

}  // namespace braid::functions
