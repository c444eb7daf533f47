// SPDX-License-Identifier: Apache-2.0
#include "base/temporal/calendar.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "base/util/quoting.h"

namespace braid::temporal {
namespace {

// std::chrono has 16-bit years, so it is given a date within one cycle of the calendar.
constexpr std::int64_t kCycleYears = 400;
constexpr std::int64_t kCycleDays = 146'097;

std::int64_t days_since_monday(std::int64_t days) { return floor_mod(days + 3, 7); }

Status check_year(std::int64_t year) { return check_range("year", year, -kYearMax, kYearMax); }

/// Day `from.day` of the period of `months` months that begins with `from.month`.
Result<std::int64_t> day_of_period(std::string_view name, const CivilDate& from, int months) {
  BRAID_TRY(check_year(from.year));
  const std::int64_t start = month_start(from.year, from.month);
  BRAID_TRY(check_range(name, from.day, 1, month_start(from.year, from.month + months) - start));
  return start + from.day - 1;
}

}  // namespace

CivilDate civil_date(std::int64_t days) {
  const std::chrono::year_month_day date{
      std::chrono::sys_days{std::chrono::days{days % kCycleDays}}};
  return {static_cast<int>(date.year()) + days / kCycleDays * kCycleYears,
          static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day())};
}

std::int64_t month_start(std::int64_t year, std::int64_t month) {
  year += floor_div(month - 1, 12);
  const std::chrono::sys_days start = std::chrono::year(static_cast<int>(year % kCycleYears)) /
                                      static_cast<int>(floor_mod(month - 1, 12) + 1) / 1;
  return start.time_since_epoch().count() + year / kCycleYears * kCycleDays;
}

std::int64_t clamped_day(const CivilDate& date) {
  return std::min(month_start(date.year, date.month) + date.day,
                  month_start(date.year, date.month + 1)) -
         1;
}

WeekDate week_date(std::int64_t days) {
  const std::int64_t thursday = days - days_since_monday(days) + 3;
  const std::int64_t year = civil_date(thursday).year;
  return {year, (thursday - month_start(year, 1)) / 7 + 1, days_since_monday(days) + 1};
}

std::int64_t week_year_start(std::int64_t year) {
  const std::int64_t january_4 = month_start(year, 1) + 3;
  return january_4 - days_since_monday(january_4);
}

Result<std::int64_t> calendar_day(const CivilDate& date) {
  BRAID_TRY(check_range("month", date.month, 1, 12));
  return day_of_period("day", date, 1);
}

Result<std::int64_t> week_day(const WeekDate& date) {
  BRAID_TRY(check_year(date.year));
  const std::int64_t start = week_year_start(date.year);
  BRAID_TRY(check_range("week", date.week, 1, (week_year_start(date.year + 1) - start) / 7));
  BRAID_TRY(check_range("dayOfWeek", date.day, 1, 7));
  return checked_day(start + (date.week - 1) * 7 + date.day - 1);
}

Result<std::int64_t> ordinal_day(std::int64_t year, std::int64_t day) {
  return day_of_period("ordinalDay", {year, 1, day}, 12);
}

Result<std::int64_t> quarter_day(std::int64_t year, std::int64_t quarter, std::int64_t day) {
  BRAID_TRY(check_range("quarter", quarter, 1, 4));
  return day_of_period("dayOfQuarter", {year, quarter * 3 - 2, day}, 3);
}

Result<std::int64_t> time_of_day(std::int64_t hour, std::int64_t minute, std::int64_t second) {
  BRAID_TRY(check_range("hour", hour, 0, 23));
  BRAID_TRY(check_range("minute", minute, 0, 59));
  BRAID_TRY(check_range("second", second, 0, 59));
  return hour * kHourNs + minute * kMinuteNs + second * kSecondNs;
}

Result<std::int64_t> checked_day(Wide days) {
  if (days < month_start(-kYearMax, 1) || days >= month_start(kYearMax + 1, 1)) {
    return out_of_range("the date is outside the years -999999999 to 999999999");
  }
  return static_cast<std::int64_t>(days);
}

Status check_range(std::string_view name, std::int64_t value, std::int64_t min, std::int64_t max) {
  if (value >= min && value <= max) return Unit{};
  return out_of_range(fmt::format("{} must be from {} to {}, but is {}", name, min, max, value));
}

Error invalid(std::string message) {
  return Error(ErrorCode::type_error, std::move(message),
               {{"class", "ArgumentError"}, {"reason", "InvalidArgumentValue"}});
}

Error out_of_range(std::string message) {
  return Error(ErrorCode::type_error, std::move(message),
               {{"class", "ArgumentError"}, {"reason", "NumberOutOfRange"}});
}

std::string excerpt(std::string_view text) { return '\'' + base::excerpt(text) + '\''; }

}  // namespace braid::temporal
