// SPDX-License-Identifier: Apache-2.0
#include <charconv>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "query/datum/compare.h"
#include "query/datum/functions/registry.h"
#include "query/datum/kernel.h"
#include "query/datum/temporal.h"
#include "query/datum/temporal_kernels.h"

namespace braid::functions {
namespace {

/// The shortest text that reads back as the value, always with a decimal point.
std::string real_text(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value < 0 ? "-Infinity" : "Infinity";
  std::string text = fmt::format("{}", value);
  const std::size_t end = std::min(text.find('e'), text.size());
  const std::string_view point = text.find('.') == std::string::npos ? ".0" : "";
  if (end == text.size()) return text.append(point);
  int exponent = 0;
  std::from_chars(&text[end + (text[end + 1] == '+' ? 2 : 1)], text.data() + text.size(), exponent);
  return fmt::format("{}{}E{}", text.substr(0, end), point, exponent);
}

/// Unlike the canonical text, always with the seconds of a time.
std::string full_temporal_text(const Datum& value) {
  std::string text = temporal_text(value);
  if (!is_moment(value) || value.is(Type::date)) return text;
  const std::size_t after_minutes = text.find(':') + 3;
  if (moment_of(value).nanos % temporal::kMinuteNs == 0) text.insert(after_minutes, ":00");
  return text;
}

template <class T>
std::optional<T> parse_number(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  return base::parse_number<T>(text);
}

Result<Datum> convert_to_boolean(const Datum& value) {
  if (!value.is(Type::string)) return Datum::boolean(value.bits() != 0);
  const std::string_view text = base::trim(value.text());
  if (base::same_name(text, "true")) return Datum::boolean(true);
  return base::same_name(text, "false") ? Datum::boolean(false) : Datum();
}

Result<Datum> convert_to_float(const Datum& value) {
  if (value.is_number()) return Datum::real(value.as_real());
  const std::string_view text = base::trim(value.text());
  const auto number = parse_number<double>(text);
  // from_chars also reads words such as "Nan" and "inf".
  if (!number || (!std::isfinite(*number) && text != real_text(*number))) return Datum();
  return Datum::real(*number);
}

Result<Datum> truncated_real(double value) {
  if (std::isnan(value)) return Datum();
  if (value < -0x1p63 || value >= 0x1p63) return integer_overflow("toInteger()");
  return Datum::integer(static_cast<std::int64_t>(value));
}

Result<Datum> convert_to_integer(const Datum& value) {
  if (value.is(Type::boolean)) return Datum::integer(value.bits());
  if (value.is(Type::real)) return truncated_real(value.as_real());
  if (value.is_number()) return value;
  const std::string_view text = base::trim(value.text());
  if (const auto whole = parse_number<std::int64_t>(text)) return Datum::integer(*whole);
  const auto number = parse_number<double>(text);
  if (!number || !std::isfinite(*number)) return Datum();
  if (std::abs(*number) < 1 || text.find_first_of("eE") != std::string_view::npos)
    return truncated_real(*number);
  // The digits before the point are exact, where the real may be rounded.
  const auto whole = parse_number<std::int64_t>(text.substr(0, text.find('.')));
  if (!whole) return integer_overflow("toInteger()");
  return Datum::integer(*whole);
}

Result<Datum> convert_to_string(const Datum& value) {
  return value.is(Type::string) ? value : Datum::string(scalar_text(value));
}

std::optional<Column> string_kernel(Columns arguments, std::size_t /*rows*/, TextBuilder& texts) {
  return scalar_texts(*arguments[0], texts);
}

std::optional<Column> float_kernel(Columns arguments, std::size_t /*rows*/,
                                   TextBuilder& /*texts*/) {
  if (arguments[0]->packed_type() != Type::integer) return std::nullopt;
  return map_packed(Type::real, *arguments[0], [](std::int64_t value) {
    return std::bit_cast<std::int64_t>(static_cast<double>(value));
  });
}

std::optional<Column> integer_kernel(Columns arguments, std::size_t /*rows*/,
                                     TextBuilder& /*texts*/) {
  bool are_plain = true;
  auto out = measure_texts(Type::integer, *arguments[0], [&](std::string_view text) {
    const auto number = parse_number<std::int64_t>(text);
    are_plain = are_plain && number;
    return number.value_or(0);
  });
  if (!are_plain) return std::nullopt;
  return out;
}

struct Conversion {
  const char* name;
  TypeSet from;
  TypeSet to;
  Result<Datum> (*convert)(const Datum& value);
  Kernel kernel = nullptr;

  Result<Datum> or_error(const Call& call) const {
    if (is_in(call[0], from)) return convert(call[0]);
    return datum::fault(
        "TypeError", "InvalidArgumentValue",
        fmt::format("{}; {}OrNull() returns null instead",
                    wrong_type(call.label, describe(from), call[0]).message(), name));
  }
  Datum or_null(const Datum& value) const {
    if (!is_in(value, from)) return {};
    auto converted = convert(value);
    return converted ? *std::move(converted) : Datum();
  }
  Result<Datum> each(const Call& call) const {
    const std::size_t count = call[0].elements().size();
    BRAID_TRY(call.budget().admit(count, to == kString ? kStringOverheadBytes : sizeof(Datum)));
    Datum::List out;
    out.reserve(count);
    for (const Datum& element : call[0].elements()) {
      BRAID_TRY(
          call.budget().step(element.is(Type::string) ? element.total_bytes() / sizeof(Datum) : 1));
      out.push_back(or_null(element));
    }
    return Datum::list(std::move(out));
  }
};

constexpr Conversion kConversions[] = {
    {"toBoolean", kBoolean | kInteger | kString, kBoolean, convert_to_boolean},
    {"toFloat", kNumber | kString, kReal, convert_to_float, float_kernel},
    {"toInteger", kBoolean | kNumber | kString, kInteger, convert_to_integer, integer_kernel},
    {"toString", kPrintable, kString, convert_to_string, string_kernel},
};

Result<Datum> null_if(const Call& call) {
  BRAID_TRY(call.budget().step(call[0].total_bytes() / sizeof(Datum)));
  return compare(datum::Comparison::equal, call[0], call[1]) == true ? Datum() : call[0];
}

}  // namespace

std::string scalar_text(const Datum& value) {
  if (value.is(Type::string)) return std::string(value.text());
  if (value.is(Type::point)) return point_expression(value);
  if (value.is_temporal()) return full_temporal_text(value);
  if (value.is(Type::boolean)) return value.is_true() ? "true" : "false";
  if (value.is(Type::real)) return real_text(value.as_real());
  if (value.is(Type::natural)) return std::to_string(static_cast<std::uint64_t>(value.bits()));
  return std::to_string(value.bits());
}

std::optional<Column> scalar_texts(const Column& values, TextBuilder& texts) {
  if (values.is_constant() || (type_set(values.packed_type()) & kPrintable) == 0)
    return std::nullopt;
  if (auto moments = moment_texts(values, texts)) return moments;
  std::vector<Datum> out(values.size());
  for (std::size_t row = 0; row < out.size(); ++row) {
    if (values.is_null(row)) continue;
    if (values.packed_type() == Type::integer) {
      const fmt::format_int digits(values.bits()[row]);
      out[row] = texts.copy({digits.data(), digits.size()});
    } else {
      out[row] = texts.copy(scalar_text(values[row]));
    }
  }
  return Column::of_datums(std::move(out));
}

void add_conversions(Registry& registry) {
  for (const Conversion& conversion : kConversions) {
    const std::string name = conversion.name;
    registry.scalar(name, {kAnyType}, conversion.to,
                    [conversion](const Call& call) { return conversion.or_error(call); },
                    {.kernel = conversion.kernel});
    registry.scalar(name + "OrNull", {kAnyType}, conversion.to,
                    [conversion](const Call& call) { return conversion.or_null(call[0]); },
                    {.kernel = conversion.kernel, .can_fail = false});
    registry.scalar(name + "List", {kList}, kList,
                    [conversion](const Call& call) { return conversion.each(call); });
  }
  registry.scalar("nullIf", {kAnyType, kAnyType}, kAnyType, null_if,
                  {.takes_null = true, .can_fail = false});
}

}  // namespace braid::functions
