// SPDX-License-Identifier: Apache-2.0
#include "formats/input/time_reader.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/value_text.h"
#include "formats/input/written_time.h"

namespace braid::load {
namespace {

using columnar::ScalarKind;

constexpr std::int64_t kMsPerDay = 86'400'000;

/// Excludes 1967 to 1972, where seconds and YYYYMMDD fall, and the years from 2287.
bool is_plausible_ms(std::int64_t ms) {
  constexpr std::int64_t kMin = 100'000'000'000;
  constexpr std::int64_t kMax = 10'000'000'000'000;
  return (ms >= kMin && ms < kMax) || (ms <= -kMin && ms > -kMax);
}

/// `has_more`: the input says more than `time` does.
Refused store_time(DateTime time, bool has_more, ScalarKind kind, const ValueContext& context,
                   Value& out) {
  if (kind == ScalarKind::date_time) {
    if (has_more && !context.options.truncate_times) {
      context.warn("time_precision", [&] {
        return "a DateTime holds milliseconds, so a more precise time was truncated to " +
               columnar::to_text(time) + "; pass <truncate_times> to accept this"_refs;
      });
    }
    out = time;
    return std::nullopt;
  }
  if ((has_more || time.ms % kMsPerDay != 0) && !context.options.truncate_times) {
    return Refusal{.message = "a Date has no time of day, and this time is not midnight UTC",
                   .remedy = "make the property a DateTime, or pass <truncate_times>"_refs};
  }
  const auto date = columnar::date_of(time);
  if (!date) return Refusal{.message = "the date is out of range"};
  out = *date;
  return std::nullopt;
}

Refused settle_date_order(WrittenTime& time, const ValueContext& context) {
  const DateOrder evident = time.evident_order();
  DateOrder order = context.options.date_order;
  if (order == DateOrder::kDetect) order = evident;
  if (evident != DateOrder::kDetect && evident != order) {
    return Refusal{.message = std::string("there is no such date: this column has the ") +
                              (order == DateOrder::kDayFirst ? "day" : "month") + " first",
                   .remedy = "write all dates in one order, and give it with <date_order>"_refs};
  }
  if (order == DateOrder::kMonthFirst) std::swap(time.day, time.month);
  if (order != DateOrder::kDetect || time.day == time.month || time.month > 12) return std::nullopt;
  if (time.local_separator != '.') {
    return Refusal{.message = "the date is ambiguous: the day or the month may come first",
                   .remedy = "pass <date_order dmy> or <date_order mdy>"_refs};
  }
  context.warn("date_order", [] {
    return "dates with dots were read as day.month.year; pass <date_order dmy> or <date_order "
           "mdy>"_refs;
  });
  return std::nullopt;
}

Refused read_written_time(WrittenTime time, ScalarKind kind, const ValueContext& context,
                          Value& out) {
  if (time.has_short_year) {
    const int first = context.options.years_from;
    if (first == 0) {
      return Refusal{.message = "the year has two digits, so its century is unknown",
                     .remedy = "give the earliest possible year, as in <years_from 1930>"_refs};
    }
    time.year = first + (time.year % 100 - first % 100 + 100) % 100;
  }
  if (time.local_separator != 0) {
    if (Refused refused = settle_date_order(time, context)) return refused;
  }
  const auto month = std::chrono::year(time.year) / time.month;
  if (!month.ok()) return Refusal{.message = "there is no such date: the month must be 01 to 12"};
  if (!(month / time.day).ok()) {
    const auto last = static_cast<unsigned>((month / std::chrono::last).day());
    return Refusal{.message = "there is no such date: this month has the days 01 to " +
                              std::to_string(last)};
  }
  if (time.hour > 23 || time.minute > 59 || time.second > 60)
    return Refusal{.message = "there is no such time of day"};
  if (time.second == 60)
    return Refusal{.message = "a DateTime cannot hold a leap second; write second 59 instead"};
  const std::int64_t midnight =
      std::chrono::sys_days(month / time.day).time_since_epoch().count() * kMsPerDay;
  const std::int64_t minutes = time.hour * 60 + time.minute - time.offset_minutes;
  const std::int64_t ms = (minutes * 60 + time.second) * 1'000 + time.millisecond;
  if (kind == ScalarKind::date)
    return store_time({midnight}, time.is_finer || ms != 0, kind, context, out);
  return store_time({midnight + ms}, time.is_finer, kind, context, out);
}

/// Reads a count of `unit` since 1970. Requires: `fraction` is digits or empty.
Refused read_units(std::string_view whole, std::string_view fraction, TimeUnit unit,
                   ScalarKind kind, const ValueContext& context, Value& out) {
  std::int64_t factor = 1;
  std::int64_t divisor = 1;
  if (unit == TimeUnit::kDays) factor = kMsPerDay;
  if (unit == TimeUnit::kSeconds) factor = 1'000;
  if (unit == TimeUnit::kMicroseconds) divisor = 1'000;
  if (unit == TimeUnit::kNanoseconds) divisor = 1'000'000;
  // Long multiplication of the fraction, because a double would round it.
  std::int64_t carry = 0;
  bool has_more = false;
  for (std::size_t i = fraction.size(); i > 0; --i) {
    carry += (fraction[i - 1] - '0') * factor;
    has_more = has_more || carry % 10 != 0;
    carry /= 10;
  }
  if (whole.starts_with('-')) carry = -carry - (has_more ? 1 : 0);
  std::int64_t count = 0;
  if (std::from_chars(whole.data(), whole.data() + whole.size(), count).ec != std::errc() ||
      __builtin_mul_overflow(count, factor, &count) ||
      __builtin_add_overflow(count, carry, &count)) {
    return Refusal{.message = "the number is out of range"};
  }
  const std::int64_t rest = count % divisor;
  const DateTime time{count / divisor - (rest < 0 ? 1 : 0)};
  const std::int64_t year = columnar::calendar_day(time).year;
  if (year < -9999 || year > 9999) {
    return Refusal{.message = "in this unit, the number is in the year " + std::to_string(year),
                   .remedy = std::string(kTimeUnitRemedy)};
  }
  return store_time(time, has_more || rest != 0, kind, context, out);
}

Refused read_time_number(std::string_view whole, std::string_view fraction, ScalarKind kind,
                         const ValueContext& context, Value& out) {
  const TimeUnit unit = context.options.time_unit;
  if (unit != TimeUnit::kDefault && unit != TimeUnit::kDigits)
    return read_units(whole, fraction, unit, kind, context, out);
  const bool is_integer = fraction.find_first_not_of('0') == std::string_view::npos;
  const auto digits = is_integer ? split_time(whole) : std::nullopt;
  if (unit == TimeUnit::kDigits) {
    if (digits) return read_written_time(*digits, kind, context, out);
    return Refusal{.message = "the number is not YYYYMMDD, YYYYMMDDhhmmss or YYYYMMDDhhmmssSSS"};
  }
  if (digits && digits->year >= 1800 && digits->year < 2200)
    return read_written_time(*digits, kind, context, out);
  const auto ms = base::leading_number<std::int64_t>(whole);
  if (is_integer && is_plausible_ms(ms)) return store_time({ms}, false, kind, context, out);
  return Refusal{
      .message = "found a number, which may be a Unix time or a spreadsheet's serial date",
      .remedy =
          "format a spreadsheet's column as dates; otherwise " + std::string(kTimeUnitRemedy)};
}

}  // namespace

Refused read_time(std::string_view text, ScalarKind kind, const ValueContext& context, Value& out) {
  const std::string_view whole = text.substr(0, text.find('.'));
  const std::string_view fraction = text.substr(std::min(whole.size() + 1, text.size()));
  if (base::is_digits(whole.substr(whole.starts_with('-') ? 1 : 0)) &&
      (fraction.empty() || base::is_digits(fraction)))
    return read_time_number(whole, fraction, kind, context, out);
  if (const auto written = split_time(text)) return read_written_time(*written, kind, context, out);
  // Only years with a sign remain.
  if (kind == ScalarKind::date) {
    const auto date = columnar::parse_date(text);
    if (!date) return Refusal{.message = date.error().message()};
    out = *date;
    return std::nullopt;
  }
  const auto time = columnar::parse_date_time(text);
  if (!time) return Refusal{.message = time.error().message()};
  out = *time;
  return std::nullopt;
}

Refused check_default_unit(const Value& time) {
  constexpr std::int32_t kSerialDateOf1990 = 32'874;  // as a count of days, the year 2060
  const auto* const date = time.as<Date>();
  const std::int64_t count = date != nullptr ? date->days : time.as<DateTime>()->ms;
  if (date != nullptr ? count < kSerialDateOf1990 : count == 0 || is_plausible_ms(count))
    return std::nullopt;
  return Refusal{.message = date != nullptr
                                ? "as days since 1970, the number is " + columnar::to_text(*date)
                                : "as milliseconds since 1970, the number is " +
                                      columnar::to_text(*time.as<DateTime>()),
                 .remedy = std::string(kTimeUnitRemedy)};
}

}  // namespace braid::load
