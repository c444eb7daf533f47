// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/scalars.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/value/document_text.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/arrow/array_view.h"
#include "formats/input/tabular/written_number.h"

namespace braid::tabular::arrow {
namespace {

/// The quotient rounded down, and a remainder that is not negative.
std::pair<std::int64_t, std::int64_t> divide_down(std::int64_t count, std::int64_t divisor) {
  const std::int64_t rest = count % divisor;
  if (rest < 0) return {(count / divisor) - 1, rest + divisor};
  return {count / divisor, rest};
}

Value temporal_or_null(Value::Tag tag, std::string_view text) {
  auto value = columnar::canonical_temporal(tag, text);
  return value ? *std::move(value) : Value();
}

}  // namespace

float from_half_float(std::uint16_t bits) {
  const int exponent = (bits >> 10) & 31;
  const auto fraction = static_cast<float>(bits & 1023);
  float size =
      exponent == 0 ? std::ldexp(fraction, -24) : std::ldexp(fraction + 1024, exponent - 25);
  if (exponent == 31) {
    if (fraction != 0) return std::numeric_limits<float>::quiet_NaN();
    size = std::numeric_limits<float>::infinity();
  }
  return bits >= 0x8000 ? -size : size;
}

std::string decimal_text(std::string_view bytes, int scale) {
  const bool is_negative = static_cast<std::uint8_t>(bytes.back()) >= 0x80;
  std::array<std::uint32_t, 8> words = {};
  if (is_negative) words.fill(UINT32_MAX);
  std::memcpy(words.data(), bytes.data(), std::min(bytes.size(), sizeof words));
  if (is_negative) {
    bool carry = true;
    for (std::uint32_t& word : words) {
      word = ~word + (carry ? 1U : 0U);
      carry = carry && word == 0;
    }
  }
  std::string text;  // built from the last digit to the first
  for (std::size_t used = words.size(); used > 0;) {
    if (words[used - 1] == 0) {
      --used;
      continue;
    }
    std::uint64_t rest = 0;
    for (std::size_t i = used; i-- > 0;) {
      rest = (rest << 32U) | words[i];
      words[i] = static_cast<std::uint32_t>(rest / 10);
      rest %= 10;
    }
    text += static_cast<char>('0' + rest);
  }
  if (scale < 0 && !text.empty()) text.insert(0, static_cast<std::size_t>(-scale), '0');
  const auto fraction_digits = static_cast<std::size_t>(std::max(scale, 0));
  if (text.size() <= fraction_digits) text.resize(fraction_digits + 1, '0');
  if (fraction_digits > 0) text.insert(fraction_digits, 1, '.');
  if (is_negative) text += '-';
  return {text.rbegin(), text.rend()};
}

Value decimal_value(const std::string& text) {
  if (const auto whole = base::parse_number<std::int64_t>(text)) return *whole;
  const auto real = base::parse_number<double>(text);
  if (real && !loses_digits(text, *real)) return *real;
  return text;
}

std::string uuid_text(std::string_view bytes) {
  std::string text = base::hex(bytes);
  for (const unsigned position : {8U, 13U, 18U, 23U}) text.insert(position, 1, '-');
  return text;
}

Value date_value(std::int64_t count, std::int64_t unit_ns) {
  const auto [days, rest] = divide_down(count, kDayNs / unit_ns);
  if (rest != 0) return timestamp_value(count, unit_ns);
  if (!std::in_range<std::int32_t>(days)) return {};
  return Date{static_cast<std::int32_t>(days)};
}

Value time_value(std::int64_t count, std::int64_t unit_ns, bool is_utc) {
  if (count < 0 || count >= kDayNs / unit_ns) return {};
  const auto [seconds, ns] = divide_down(count * unit_ns, kSecondNs);
  return temporal_or_null(
      is_utc ? Value::Tag::kTime : Value::Tag::kLocalTime,
      fmt::format("{:02}:{:02}:{:02}.{:09}", seconds / 3600, seconds / 60 % 60, seconds % 60, ns));
}

Value timestamp_value(std::int64_t count, std::int64_t unit_ns) {
  if (unit_ns >= kMillisecondNs) {
    DateTime instant;
    if (__builtin_mul_overflow(count, unit_ns / kMillisecondNs, &instant.ms)) return {};
    return instant;
  }
  const auto [ms, rest] = divide_down(count, kMillisecondNs / unit_ns);
  if (rest == 0) return DateTime{ms};
  std::string text = columnar::to_text(DateTime{ms});
  text.pop_back();
  return temporal_or_null(Value::Tag::kZonedDateTime,
                          fmt::format("{}{:06}Z", text, rest * unit_ns));
}

Value timestamp_in_zone(const Value& utc, std::string_view zone) {
  const auto* const exact = utc.as<DateTime>();
  if (zone == "UTC" || zone == "Etc/UTC" || (exact == nullptr && !utc.is<std::string>()))
    return utc;
  const Result<temporal::Moment> instant =
      exact != nullptr ? Result<temporal::Moment>(temporal::from_epoch_ms(exact->ms))
                       : temporal::parse_moment(temporal::Kind::date_time, *utc.as<std::string>(),
                                                temporal::StatedOffset::trust);
  if (!instant) return utc;
  if (zone.empty()) {
    const temporal::Moment local = temporal::project(*instant, temporal::Kind::local_date_time);
    return Value::tagged(Value::Tag::kLocalDateTime, temporal::to_text(local));
  }
  const auto known = temporal::parse_zone(zone);
  if (!known) return utc;
  const auto shown = temporal::at_instant(instant->epoch_ns(), *known);
  if (!shown || temporal::exact_epoch_ms(*shown)) return utc;
  return Value::tagged(Value::Tag::kZonedDateTime, temporal::to_text(*shown));
}

Value duration_value(std::int64_t months, std::int64_t days, std::int64_t count,
                     std::int64_t unit_ns) {
  const auto [seconds, rest] = divide_down(count, kSecondNs / unit_ns);
  const temporal::Duration duration = {
      .months = months, .days = days, .seconds = seconds, .nanos = rest * unit_ns};
  return Value::tagged(Value::Tag::kDuration, temporal::to_text(duration));
}

}  // namespace braid::tabular::arrow
