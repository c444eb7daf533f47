// SPDX-License-Identifier: Apache-2.0
#include "base/temporal/fields.h"

#include "base/temporal/iso.h"
#include "base/util/ascii.h"

namespace braid::temporal {
namespace {

struct DurationField {
  std::string_view name;
  DurationUnit unit;
  /// If not 0, the field is what remains after whole multiples of this many units.
  std::int64_t modulus = 0;
};
constexpr DurationUnit kQuarters{Group::months, 3 * kMonthNs};
constexpr DurationUnit kMilliseconds{Group::seconds, kMillisecondNs};
constexpr DurationUnit kMicroseconds{Group::seconds, kMicrosecondNs};
constexpr DurationField kDurationFields[] = {
    {"years", kYears},
    {"quarters", kQuarters},
    {"months", kMonths},
    {"weeks", kWeeks},
    {"days", kDays},
    {"hours", kHours},
    {"minutes", kMinutes},
    {"seconds", kSeconds},
    {"milliseconds", kMilliseconds},
    {"microseconds", kMicroseconds},
    {"nanoseconds", kNanoseconds},
    {"quartersOfYear", kQuarters, 4},
    {"monthsOfQuarter", kMonths, 3},
    {"monthsOfYear", kMonths, 12},
    {"daysOfWeek", kDays, 7},
    {"minutesOfHour", kMinutes, 60},
    {"secondsOfMinute", kSeconds, 60},
    {"millisecondsOfSecond", kMilliseconds, 1000},
    {"microsecondsOfSecond", kMicroseconds, 1'000'000},
    {"nanosecondsOfSecond", kNanoseconds, kSecondNs},
};

std::optional<Wide> date_field(std::int64_t days, std::string_view name) {
  const CivilDate date = civil_date(days);
  if (base::same_name(name, "year")) return date.year;
  if (base::same_name(name, "month")) return date.month;
  if (base::same_name(name, "day")) return date.day;
  if (base::same_name(name, "quarter")) return (date.month + 2) / 3;
  if (base::same_name(name, "week")) return week_date(days).week;
  if (base::same_name(name, "weekYear")) return week_date(days).year;
  if (base::same_name(name, "dayOfWeek") || base::same_name(name, "weekDay"))
    return week_date(days).day;
  if (base::same_name(name, "ordinalDay")) return days - month_start(date.year, 1) + 1;
  if (base::same_name(name, "dayOfQuarter") || base::same_name(name, "quarterDay")) {
    return days - month_start(date.year, date.first_month_of_quarter()) + 1;
  }
  return std::nullopt;
}

}  // namespace

Result<DurationUnit> duration_unit(std::string_view name) {
  for (const DurationField& field : kDurationFields) {
    if (field.modulus == 0 && base::same_name(name, field.name)) return field.unit;
  }
  return invalid(excerpt(name) +
                 " is not a unit of duration(); use years, quarters, months, weeks, days, hours, "
                 "minutes, seconds, milliseconds, microseconds or nanoseconds");
}

std::optional<Wide> number_field(const Moment& value, std::string_view name) {
  if (has_time(value.kind)) {
    if (base::same_name(name, "hour")) return value.nanos / kHourNs;
    if (base::same_name(name, "minute")) return value.nanos / kMinuteNs % 60;
    if (base::same_name(name, "second")) return value.nanos / kSecondNs % 60;
    if (base::same_name(name, "millisecond")) return value.nanos % kSecondNs / kMillisecondNs;
    if (base::same_name(name, "microsecond")) return value.nanos % kSecondNs / kMicrosecondNs;
    if (base::same_name(name, "nanosecond")) return value.nanos % kSecondNs;
  }
  if (has_zone(value.kind)) {
    if (base::same_name(name, "offsetMinutes")) return value.zone.offset / 60;
    if (base::same_name(name, "offsetSeconds")) return value.zone.offset;
  }
  if (value.kind == Kind::date_time) {
    if (base::same_name(name, "epochSeconds")) return value.epoch_seconds();
    if (base::same_name(name, "epochMillis")) return floor_div(value.epoch_ns(), kMillisecondNs);
  }
  return has_date(value.kind) ? date_field(value.days, name) : std::nullopt;
}

std::optional<Wide> number_field(const Duration& value, std::string_view name) {
  for (const auto& [field, unit, modulus] : kDurationFields) {
    if (!base::same_name(name, field)) continue;
    if (unit.average_ns < kSecondNs) {
      return floor_div(modulus == 0 ? value.time_ns() : Wide{value.nanos}, unit.average_ns);
    }
    Wide ns = Wide{value.seconds} * kSecondNs;
    if (unit.group == Group::months) ns = Wide{value.months} * kMonthNs;
    if (unit.group == Group::days) ns = Wide{value.days} * kDayNs;
    return modulus == 0 ? ns / unit.average_ns : ns / unit.average_ns % modulus;
  }
  return std::nullopt;
}

std::optional<std::string> text_field(const Moment& value, std::string_view name) {
  const bool wants_zone = base::same_name(name, "timezone");
  if (!has_zone(value.kind) || (!wants_zone && !base::same_name(name, "offset")))
    return std::nullopt;
  return wants_zone && !value.zone.name.empty() ? value.zone.name : offset_text(value.zone.offset);
}

}  // namespace braid::temporal
