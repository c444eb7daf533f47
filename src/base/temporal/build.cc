// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/temporal/fields.h"
#include "base/util/ascii.h"

namespace braid::temporal {
namespace {

struct NumberField {
  std::string_view name;
  Fields::Number Fields::* member;
  bool (*belongs_to)(Kind);
};
constexpr bool has_instant(Kind kind) { return kind == Kind::date_time; }
constexpr NumberField kNumberFields[] = {
    {"year", &Fields::year, has_date},
    {"month", &Fields::month, has_date},
    {"day", &Fields::day, has_date},
    {"week", &Fields::week, has_date},
    {"dayOfWeek", &Fields::day_of_week, has_date},
    {"quarter", &Fields::quarter, has_date},
    {"dayOfQuarter", &Fields::day_of_quarter, has_date},
    {"ordinalDay", &Fields::ordinal_day, has_date},
    {"hour", &Fields::hour, has_time},
    {"minute", &Fields::minute, has_time},
    {"second", &Fields::second, has_time},
    {"millisecond", &Fields::millisecond, has_time},
    {"microsecond", &Fields::microsecond, has_time},
    {"nanosecond", &Fields::nanosecond, has_time},
    {"epochSeconds", &Fields::epoch_seconds, has_instant},
    {"epochMillis", &Fields::epoch_millis, has_instant},
};

Error missing_field(std::string_view name) {
  return invalid(fmt::format("{} is missing; only the smallest components may be left out", name));
}

Error lacks_part(const Moment& value, std::string_view part) {
  return invalid(fmt::format("a {} value has no {}", name_of(value.kind), part));
}

Status check_date_fields(const Fields& fields) {
  const bool forms[] = {fields.month || fields.day, fields.week || fields.day_of_week,
                        fields.quarter || fields.day_of_quarter, fields.ordinal_day.has_value()};
  if (std::count(std::begin(forms), std::end(forms), true) > 1) {
    return invalid(
        "a date takes only one of: month and day, week and dayOfWeek, quarter and dayOfQuarter, or "
        "ordinalDay");
  }
  if (fields.date) {
    if (!has_date(fields.date->kind)) return lacks_part(*fields.date, "date");
    return Unit{};
  }
  if (!fields.year) return missing_field("year");
  if (fields.day && !fields.month) return missing_field("month");
  if (fields.day_of_week && !fields.week) return missing_field("week");
  if (fields.day_of_quarter && !fields.quarter) return missing_field("quarter");
  return Unit{};
}

Result<std::int64_t> build_date(const Fields& fields) {
  BRAID_TRY(check_date_fields(fields));
  if (fields.week || fields.day_of_week) {
    const WeekDate base = fields.date ? week_date(fields.date->days) : WeekDate{};
    return week_day({fields.year.value_or(base.year), fields.week.value_or(base.week),
                     fields.day_of_week.value_or(base.day)});
  }
  CivilDate date = fields.date ? civil_date(fields.date->days) : CivilDate{};
  date.year = fields.year.value_or(date.year);
  if (fields.ordinal_day) return ordinal_day(date.year, *fields.ordinal_day);
  const std::int64_t quarter = fields.quarter.value_or((date.month + 2) / 3);
  if (fields.day_of_quarter) return quarter_day(date.year, quarter, *fields.day_of_quarter);
  BRAID_TRY(check_range("quarter", quarter, 1, 4));
  date.month = fields.month.value_or(quarter * 3 - 2 + (date.month - 1) % 3);
  BRAID_ASSIGN(const std::int64_t days,
               calendar_day({date.year, date.month, fields.day.value_or(1)}));
  return fields.day ? days : clamped_day(date);
}

/// Each part must be less than one unit of the next larger part that is given.
Result<std::int64_t> build_fraction(const Fields& fields) {
  std::int64_t nanos = 0;
  std::int64_t larger_ns = kSecondNs;
  const auto include = [&](std::string_view name, Fields::Number part, std::int64_t ns) -> Status {
    if (!part) return Unit{};
    BRAID_TRY(check_range(name, *part, 0, larger_ns / ns - 1));
    nanos += *part * ns;
    larger_ns = ns;
    return Unit{};
  };
  BRAID_TRY(include("millisecond", fields.millisecond, kMillisecondNs));
  BRAID_TRY(include("microsecond", fields.microsecond, kMicrosecondNs));
  BRAID_TRY(include("nanosecond", fields.nanosecond, 1));
  return nanos;
}

Result<std::int64_t> build_time(Kind kind, const Fields& fields) {
  const bool has_fraction = fields.millisecond || fields.microsecond || fields.nanosecond;
  if (!fields.time) {
    if (!fields.hour && (fields.minute || !has_date(kind))) return missing_field("hour");
    if (!fields.minute && fields.second) return missing_field("minute");
    if (!fields.second && has_fraction) return missing_field("second");
  } else if (!has_time(fields.time->kind) && !has_date(kind)) {
    return lacks_part(*fields.time, "time of day");
  }
  const std::int64_t base = fields.time ? fields.time->nanos : 0;
  BRAID_ASSIGN(const std::int64_t whole,
               time_of_day(fields.hour.value_or(base / kHourNs),
                           fields.minute.value_or(base / kMinuteNs % 60),
                           fields.second.value_or(base / kSecondNs % 60)));
  BRAID_ASSIGN(const std::int64_t fraction, build_fraction(fields));
  return whole + (has_fraction ? fraction : base % kSecondNs);
}

/// A time that is taken from a zoned value keeps its instant when it moves to another zone.
Result<Moment> place_in_zone(Moment local, const Fields& fields, std::int64_t now_ms) {
  const bool was_zoned = fields.time && has_zone(fields.time->kind);
  Zone target = fields.zone.value_or(was_zoned ? fields.time->zone : Zone{});
  if (local.kind == Kind::date_time) {
    if (!was_zoned) return at_local_time(local.days, local.nanos, target);
    const Zone& source = fields.time->zone;
    BRAID_ASSIGN(local, at_local_time(local.days, local.nanos, source, source.offset));
    return at_instant(local.epoch_ns(), std::move(target));
  }
  if (fields.zone) {
    BRAID_ASSIGN(const Moment now, at_instant(Wide{now_ms} * kMillisecondNs, target));
    target = now.zone;
  }
  const std::int64_t shift = was_zoned ? target.offset - fields.time->zone.offset : 0;
  return Moment{Kind::time, 0, floor_mod(local.nanos + shift * kSecondNs, kDayNs), {target.offset}};
}

std::optional<std::int64_t> start_of_period(std::string_view unit, std::int64_t days) {
  const CivilDate date = civil_date(days);
  const auto years = [&](int count) { return month_start(floor_div(date.year, count) * count, 1); };
  if (base::same_name(unit, "millennium")) return years(1000);
  if (base::same_name(unit, "century")) return years(100);
  if (base::same_name(unit, "decade")) return years(10);
  if (base::same_name(unit, "year")) return years(1);
  if (base::same_name(unit, "weekYear")) return week_year_start(week_date(days).year);
  if (base::same_name(unit, "quarter"))
    return month_start(date.year, date.first_month_of_quarter());
  if (base::same_name(unit, "month")) return days - date.day + 1;
  if (base::same_name(unit, "week")) return days - week_date(days).day + 1;
  return std::nullopt;
}

Result<std::int64_t> truncation_ns(std::string_view unit) {
  const auto found = duration_unit(std::string(unit) + 's');
  if (found) return found->average_ns;
  return invalid(excerpt(unit) +
                 " is not a unit of truncation; use millennium, century, decade, year, weekYear, "
                 "quarter, month, week, day, hour, minute, second, millisecond or microsecond");
}

}  // namespace

Result<Fields::Number*> Fields::number(std::string_view name, Kind kind) {
  for (const NumberField& field : kNumberFields) {
    if (field.belongs_to(kind) && base::same_name(name, field.name)) return &(this->*field.member);
  }
  std::string message = fmt::format("{}() has no component {}; use", name_of(kind), excerpt(name));
  for (const NumberField& field : kNumberFields) {
    if (field.belongs_to(kind)) message += fmt::format(" {},", field.name);
  }
  message.pop_back();
  return invalid(has_zone(kind) ? message + ", timezone" : message);
}

Result<Moment> build(Kind kind, Fields fields, std::int64_t now_ms) {
  if (fields.zone && !has_zone(kind)) {
    return invalid(fmt::format("a {} has no time zone; remove timezone", name_of(kind)));
  }
  if (fields.epoch_seconds || fields.epoch_millis) {
    if (fields.date || fields.time || (fields.epoch_seconds && fields.epoch_millis)) {
      return invalid("give only one of epochSeconds, epochMillis and another temporal value");
    }
    const Wide ms =
        fields.epoch_millis ? Wide{*fields.epoch_millis} : Wide{*fields.epoch_seconds} * 1000;
    BRAID_ASSIGN(fields.date, at_instant(ms * kMillisecondNs, fields.zone.value_or(Zone{})));
    fields.time = fields.date;
    if (fields.epoch_millis && !fields.millisecond) fields.millisecond = floor_mod(ms, 1000);
  }
  Moment out{kind};
  if (has_date(kind)) {
    BRAID_ASSIGN(out.days, build_date(fields));
  }
  if (has_time(kind)) {
    BRAID_ASSIGN(out.nanos, build_time(kind, fields));
  }
  if (!has_zone(kind)) return out;
  return place_in_zone(std::move(out), fields, now_ms);
}

Result<Moment> truncate(Kind kind, std::string_view unit, Moment value, Fields overrides,
                        std::int64_t now_ms) {
  if (overrides.date || overrides.time)
    return invalid("truncation can override only numeric components and timezone");
  const auto unfit = [&] {
    return invalid(fmt::format("a {} has no {} to truncate to", name_of(kind), excerpt(unit)));
  };
  if (const auto start = start_of_period(unit, value.days)) {
    if (!has_date(kind)) return unfit();
    value.days = *start;
    value.nanos = 0;
  } else {
    BRAID_ASSIGN(const std::int64_t unit_ns, truncation_ns(unit));
    if (unit_ns < kDayNs && !has_time(kind)) return unfit();
    value.nanos -= value.nanos % unit_ns;
    // An override of a smaller part of the second keeps the larger parts.
    if (unit_ns < kSecondNs && (overrides.microsecond || overrides.nanosecond)) {
      overrides.millisecond = overrides.millisecond.value_or(value.nanos / kMillisecondNs % 1000);
      if (unit_ns < kMillisecondNs && !overrides.microsecond)
        overrides.microsecond = value.nanos / kMicrosecondNs % 1000;
    }
  }
  overrides.date = value;
  overrides.time = overrides.zone ? project(value, Kind::local_time) : std::move(value);
  return build(kind, std::move(overrides), now_ms);
}

}  // namespace braid::temporal
