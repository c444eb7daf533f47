// SPDX-License-Identifier: Apache-2.0
// The calendar: proleptic Gregorian, as ISO 8601 prescribes.
#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include <fmt/compile.h>

#include "base/temporal/calendar.h"
#include "base/util/assert.h"
#include "base/util/quoting.h"
#include "base/value/value_text.h"

namespace braid::columnar {
namespace {

constexpr std::int64_t kDayMs = 86'400'000;

CalendarDay civil_from_days(std::int64_t days) {
  const auto [year, month, day] = temporal::civil_date(days);
  return {year, static_cast<unsigned>(month), static_cast<unsigned>(day)};
}

std::int64_t days_of(DateTime time) { return time.ms / kDayMs - (time.ms % kDayMs < 0 ? 1 : 0); }

unsigned days_in_month(std::int64_t year, unsigned month) {
  return static_cast<unsigned>(temporal::month_start(year, month + 1) -
                               temporal::month_start(year, month));
}

std::string day_text(std::int64_t days) {
  const auto [year, month, day] = temporal::civil_date(days);
  if (year < 0 || year > 9999) return fmt::format("{:+07}-{:02}-{:02}", year, month, day);
  return fmt::format(FMT_COMPILE("{:04}-{:02}-{:02}"), year, month, day);
}

/// Reads from the front of a text.
class Scanner {
 public:
  explicit Scanner(std::string_view text) : text_(text) {}

  bool done() const { return text_.empty(); }
  bool skip(char c) {
    if (text_.empty() || text_.front() != c) return false;
    text_.remove_prefix(1);
    return true;
  }
  bool skip_any(std::string_view chars) {
    return std::any_of(chars.begin(), chars.end(), [this](char c) { return skip(c); });
  }
  std::size_t digits_ahead() const {
    const std::size_t end = text_.find_first_not_of("0123456789");
    return end == std::string_view::npos ? text_.size() : end;
  }
  std::optional<char> digit() {
    if (digits_ahead() == 0) return std::nullopt;
    const char c = text_.front();
    text_.remove_prefix(1);
    return c;
  }
  /// Exactly `width` digits (at most 9), then no further one.
  std::optional<unsigned> number(std::size_t width) {
    if (digits_ahead() != width) return std::nullopt;
    unsigned value = 0;
    for (std::size_t i = 0; i < width; ++i) {
      value = value * 10 + static_cast<unsigned>(text_[i] - '0');
    }
    text_.remove_prefix(width);
    return value;
  }
  std::optional<unsigned> number_up_to(std::size_t width, unsigned max) {
    const auto value = number(width);
    return value && *value <= max ? value : std::nullopt;
  }

 private:
  std::string_view text_;
};

std::optional<std::int64_t> scan_year(Scanner& scanner) {
  const bool negative = scanner.skip('-');
  const bool expanded = negative || scanner.skip('+');
  const std::size_t width = scanner.digits_ahead();
  if (expanded ? width < 4 || width > 9 : width != 4) return std::nullopt;
  const auto year = scanner.number(width);
  if (negative && *year == 0) return std::nullopt;
  return negative ? -std::int64_t{*year} : std::int64_t{*year};
}

/// Days since the epoch.
std::optional<std::int64_t> scan_date(Scanner& scanner) {
  const auto year = scan_year(scanner);
  if (!year || !scanner.skip('-')) return std::nullopt;
  const auto month = scanner.number_up_to(2, 12);
  if (!month || *month == 0 || !scanner.skip('-')) return std::nullopt;
  const auto day = scanner.number_up_to(2, days_in_month(*year, *month));
  if (!day || *day == 0) return std::nullopt;
  return temporal::month_start(*year, *month) + *day - 1;
}

enum class Fraction : std::uint8_t { good, malformed, too_fine };

Fraction scan_fraction(Scanner& scanner, std::int64_t& ms) {
  if (!scanner.skip('.')) return Fraction::good;
  if (scanner.digits_ahead() == 0) return Fraction::malformed;
  auto result = Fraction::good;
  std::int64_t unit = 100;
  while (const auto digit = scanner.digit()) {
    if (unit == 0 && *digit != '0') result = Fraction::too_fine;
    ms += unit * (*digit - '0');
    unit /= 10;
  }
  return result;
}

/// How far local time is ahead of UTC; no zone means UTC.
std::optional<std::int64_t> scan_zone_ms(Scanner& scanner) {
  if (scanner.done() || scanner.skip_any("Zz")) return 0;
  const bool behind = scanner.skip('-');
  if (!behind && !scanner.skip('+')) return std::nullopt;
  std::optional<unsigned> hours;
  std::optional<unsigned> minutes = 0;
  if (const auto both = scanner.number(4)) {
    hours = *both / 100;
    minutes = *both % 100;
  } else {
    hours = scanner.number(2);
    if (scanner.skip(':')) minutes = scanner.number(2);
  }
  if (!hours || !minutes || *hours > 23 || *minutes > 59) return std::nullopt;
  const std::int64_t ms = (std::int64_t{*hours} * 60 + *minutes) * 60'000;
  return behind ? -ms : ms;
}

Error invalid_value(std::string_view text, std::string message, std::string expected) {
  return Error(ErrorCode::type_error, std::move(message))
      .with("expected", std::move(expected))
      .with("actual", base::excerpt(text));
}

Error malformed(std::string_view text, std::string_view type, std::string expected) {
  std::string message(type);
  message += " is written " + expected;
  return invalid_value(text, std::move(message), std::move(expected));
}

Error bad_time(std::string_view text) {
  return malformed(text, "a DateTime", "YYYY-MM-DDTHH:MM:SS[.mmm][Z|+HH:MM]");
}

/// The error for a text that scan_date() refuses although it begins with the form YYYY-MM-DD.
std::optional<Error> impossible_date(std::string_view text) {
  Scanner scanner(text);
  const auto year = scan_year(scanner);
  if (!year || !scanner.skip('-')) return std::nullopt;
  const auto month = scanner.number(2);
  if (!month || !scanner.skip('-') || !scanner.number(2)) return std::nullopt;
  std::string message = "there is no such date: ";
  if (*month == 0 || *month > 12) {
    message += "the month must be 01 to 12";
  } else {
    message += "this month has the days 01 to " + std::to_string(days_in_month(*year, *month));
  }
  return invalid_value(text, std::move(message), "YYYY-MM-DD");
}

/// day * 86 400 000 + ms, unless it leaves 64 bits. Requires: 0 <= ms < kDayMs.
std::optional<std::int64_t> time_ms(std::int64_t day, std::int64_t ms) {
  // The first day is only partly in range: multiply by what is nearer to zero.
  const std::int64_t whole = day < 0 ? day + 1 : day;
  const std::int64_t rest = day < 0 ? ms - kDayMs : ms;
  std::int64_t out = 0;
  if (__builtin_mul_overflow(whole, kDayMs, &out)) return std::nullopt;
  if (__builtin_add_overflow(out, rest, &out)) return std::nullopt;
  return out;
}

}  // namespace

CalendarDay calendar_day(Date date) { return civil_from_days(date.days); }
CalendarDay calendar_day(DateTime time) { return civil_from_days(days_of(time)); }

std::optional<Date> date_of(DateTime time) {
  const std::int64_t days = days_of(time);
  if (!std::in_range<std::int32_t>(days)) return std::nullopt;
  return Date{static_cast<std::int32_t>(days)};
}

std::string to_text(Date date) { return day_text(date.days); }  // V3: years beyond four digits too

std::string to_text(DateTime time) {
  const std::int64_t ms = (time.ms % kDayMs + kDayMs) % kDayMs;
  return fmt::format(FMT_COMPILE("{}T{:02}:{:02}:{:02}.{:03}Z"), day_text(days_of(time)),
                     ms / 3'600'000, ms / 60'000 % 60, ms / 1'000 % 60, ms % 1'000);
}

Result<Date> parse_date(std::string_view text) {
  Scanner scanner(text);
  const auto days = scan_date(scanner);
  if (!days) return impossible_date(text).value_or(malformed(text, "a Date", "YYYY-MM-DD"));
  if (!scanner.done()) {
    const Result<DateTime> time = parse_date_time(text);
    if (!time) return malformed(text, "a Date", "YYYY-MM-DD");
    if (time->ms % kDayMs != 0 || days_of(*time) != *days) {
      return invalid_value(text, "a Date has no time of day, and this time is not midnight UTC",
                           "YYYY-MM-DD");
    }
  }
  if (*days < std::numeric_limits<std::int32_t>::min() ||
      *days > std::numeric_limits<std::int32_t>::max()) {
    return malformed(text, "a Date", "YYYY-MM-DD between -5877641-06-23 and +5881580-07-11");
  }
  return Date{static_cast<std::int32_t>(*days)};
}

Result<DateTime> parse_date_time(std::string_view text) {
  Scanner scanner(text);
  const auto days = scan_date(scanner);
  if (!days) return impossible_date(text).value_or(bad_time(text));
  std::int64_t ms = 0;
  std::int64_t zone_ms = 0;
  if (!scanner.done()) {
    if (!scanner.skip_any("Tt ")) return bad_time(text);
    const auto hours = scanner.number_up_to(2, 23);
    if (!hours || !scanner.skip(':')) return bad_time(text);
    const auto minutes = scanner.number_up_to(2, 59);
    if (!minutes || !scanner.skip(':')) return bad_time(text);
    const auto seconds = scanner.number_up_to(2, 60);
    if (!seconds) return bad_time(text);
    if (*seconds == 60) {
      return invalid_value(text, "a DateTime cannot hold a leap second; write second 59 instead",
                           "seconds from 00 to 59");
    }
    ms = ((std::int64_t{*hours} * 60 + *minutes) * 60 + *seconds) * 1'000;
    const Fraction fraction = scan_fraction(scanner, ms);
    const auto zone = scan_zone_ms(scanner);
    if (fraction == Fraction::malformed || !zone || !scanner.done()) return bad_time(text);
    if (fraction == Fraction::too_fine) {
      return malformed(text, "a DateTime", "with no digit but 0 after the millisecond");
    }
    zone_ms = *zone;
  }
  const std::int64_t utc_ms = ms - zone_ms;  // of the day; less than a day outside of it
  const std::int64_t carry = utc_ms < 0 ? -1 : utc_ms / kDayMs;
  const auto time = time_ms(*days + carry, utc_ms - carry * kDayMs);
  if (!time) return malformed(text, "a DateTime", "within 64 bits of milliseconds");
  return DateTime{*time};
}

}  // namespace braid::columnar
