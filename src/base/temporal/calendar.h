// SPDX-License-Identifier: Apache-2.0
// The proleptic Gregorian calendar. Days count from 1970-01-01.
// Layer: temporal. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "braid/result.h"

namespace braid::temporal {

__extension__ typedef __int128 Wide;

inline constexpr std::int64_t kMicrosecondNs = 1000;
inline constexpr std::int64_t kMillisecondNs = 1'000'000;
inline constexpr std::int64_t kSecondNs = 1'000'000'000;
inline constexpr std::int64_t kMinuteNs = 60 * kSecondNs;
inline constexpr std::int64_t kHourNs = 60 * kMinuteNs;
inline constexpr std::int64_t kDaySeconds = 86'400;
inline constexpr std::int64_t kDayNs = kDaySeconds * kSecondNs;
/// The average over 400 years.
inline constexpr std::int64_t kMonthNs = 2'629'746 * kSecondNs;
inline constexpr std::int64_t kYearMax = 999'999'999;

// Both require a positive divisor.
template <class T>
constexpr T floor_div(T value, std::int64_t divisor) {
  return value / divisor - (value % divisor < 0 ? 1 : 0);
}
template <class T>
constexpr std::int64_t floor_mod(T value, std::int64_t divisor) {
  const auto rest = static_cast<std::int64_t>(value % divisor);
  return rest < 0 ? rest + divisor : rest;
}
constexpr bool fits_64_bits(Wide value) { return value == static_cast<std::int64_t>(value); }

struct CivilDate {
  std::int64_t year = 1970;
  std::int64_t month = 1;
  std::int64_t day = 1;

  std::int64_t first_month_of_quarter() const { return (month - 1) / 3 * 3 + 1; }
};
CivilDate civil_date(std::int64_t days);
/// A month outside 1 to 12 carries into the year.
std::int64_t month_start(std::int64_t year, std::int64_t month);
/// The day of the month, or its last day if the month is shorter.
std::int64_t clamped_day(const CivilDate& date);

struct WeekDate {
  std::int64_t year = 1970;
  std::int64_t week = 1;
  /// Monday is 1.
  std::int64_t day = 1;
};
WeekDate week_date(std::int64_t days);
std::int64_t week_year_start(std::int64_t year);

// These check the range of each component.
Result<std::int64_t> calendar_day(const CivilDate& date);
Result<std::int64_t> week_day(const WeekDate& date);
Result<std::int64_t> ordinal_day(std::int64_t year, std::int64_t day);
Result<std::int64_t> quarter_day(std::int64_t year, std::int64_t quarter, std::int64_t day);
/// Nanoseconds since midnight.
Result<std::int64_t> time_of_day(std::int64_t hour, std::int64_t minute, std::int64_t second);
/// Fails for a day whose year is beyond kYearMax.
Result<std::int64_t> checked_day(Wide days);
Status check_range(std::string_view name, std::int64_t value, std::int64_t min, std::int64_t max);

// A `type_error` with the `class` and `reason` of the openCypher TCK.
Error invalid(std::string message);
Error out_of_range(std::string message);
/// User text for a message: base::excerpt() in single quotes.
std::string excerpt(std::string_view text);

}  // namespace braid::temporal
