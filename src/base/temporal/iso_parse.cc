// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>

#include "base/temporal/iso.h"
#include "base/util/ascii.h"

namespace braid::temporal {
namespace {

/// After the first mismatch, it stays at that position and matches nothing.
class Scanner {
 public:
  Scanner(std::string_view text, std::string_view example)
      : rest_(text), size_(text.size()), example_(example) {}

  std::string_view rest() const { return rest_; }
  /// Letters match in either case.
  bool take(char wanted) {
    if (rest_.empty() || base::to_upper(rest_.front()) != wanted) return false;
    rest_.remove_prefix(1);
    return true;
  }
  /// 0 if there is no sign.
  int sign() { return take('-') ? -1 : take('+') ? 1 : 0; }
  std::size_t digits_ahead() const {
    return std::min(rest_.find_first_not_of("0123456789"), rest_.size());
  }
  /// Reads from `min` to `max` digits.
  template <class T = std::int64_t>
  T number(std::size_t min, std::size_t max) {
    require(digits_ahead() >= min);
    T value = 0;
    for (const char c : advance(std::min(digits_ahead(), max))) value = value * 10 + (c - '0');
    return value;
  }
  /// An optional decimal fraction, in billionths.
  std::int64_t fraction() {
    if (!take('.') && !take(',')) return 0;
    std::size_t digits = digits_ahead();
    std::int64_t value = number(1, 9);
    for (; digits < 9; ++digits) value *= 10;
    return value;
  }
  std::string_view advance(std::size_t count) {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  void require(bool condition) {
    if (condition || failed_at_ != 0) return;
    failed_at_ = size_ - rest_.size() + 1;
    rest_ = {};
  }
  Status status() const {
    if (failed_at_ == 0) return Unit{};
    if (failed_at_ > size_)
      return invalid(fmt::format("it is incomplete; write it like '{}'", example_));
    return invalid(
        fmt::format("unexpected text at character {}; write it like '{}'", failed_at_, example_));
  }
  Status finish() {
    require(rest_.empty());
    return status();
  }

 private:
  std::string_view rest_;
  std::size_t size_;
  std::string_view example_;
  std::size_t failed_at_ = 0;
};

Result<std::int64_t> scan_date(Scanner& in) {
  const int sign = in.sign();
  const std::int64_t year = sign == 0 ? in.number(4, 4) : sign * in.number(1, 10);
  const bool is_extended = in.take('-');
  const std::size_t digits_min = is_extended ? 1 : 2;
  const auto has_more = [&] { return is_extended ? in.take('-') : in.digits_ahead() > 0; };
  if (in.take('W')) {
    const std::int64_t week = in.number(digits_min, 2);
    return week_day({year, week, has_more() ? in.number(1, 1) : 1});
  }
  if (in.take('Q')) {
    const std::int64_t quarter = in.number(1, 1);
    return quarter_day(year, quarter, has_more() ? in.number(digits_min, 2) : 1);
  }
  if (in.digits_ahead() == 3) return ordinal_day(year, in.number(3, 3));
  const std::int64_t month = is_extended || has_more() ? in.number(digits_min, 2) : 1;
  return calendar_day({year, month, has_more() ? in.number(digits_min, 2) : 1});
}

/// The last of hour, minute and second may have a fraction.
Result<std::int64_t> scan_time(Scanner& in) {
  std::array<std::int64_t, 3> parts = {in.number(1, 2), 0, 0};
  const bool is_extended = in.rest().starts_with(':');
  std::int64_t unit_seconds = 3600;
  for (std::size_t i = 1; i < 3 && (is_extended ? in.take(':') : in.digits_ahead() > 0); ++i) {
    parts[i] = in.number(is_extended ? 1 : 2, 2);
    unit_seconds /= 60;
  }
  BRAID_ASSIGN(const std::int64_t nanos, time_of_day(parts[0], parts[1], parts[2]));
  return nanos + in.fraction() * unit_seconds;
}

Result<std::optional<std::int32_t>> scan_offset(Scanner& in) {
  if (in.take('Z')) return 0;
  const int sign = in.sign();
  if (sign == 0) return std::nullopt;
  const auto nanos = scan_time(in);
  if (!nanos || *nanos > kOffsetSecondsMax * kSecondNs || *nanos % kSecondNs != 0) {
    return out_of_range("the offset must be whole seconds from -18:00 to +18:00");
  }
  return static_cast<std::int32_t>(sign * *nanos / kSecondNs);
}

Result<Moment> scan_zone(Scanner& in, Moment value, StatedOffset stated) {
  BRAID_ASSIGN(const auto offset, scan_offset(in));
  value.zone.offset = offset.value_or(0);
  if (value.kind != Kind::date_time || !in.take('[')) return value;
  const std::string_view name = in.advance(in.rest().find(']'));
  in.require(in.take(']'));
  BRAID_ASSIGN(const Zone zone, parse_zone(name));
  value.zone.name = zone.name;
  if (offset && stated == StatedOffset::trust && !zone.name.empty()) return value;
  BRAID_ASSIGN(Moment resolved, at_local_time(value.days, value.nanos, zone, offset));
  if (offset && std::is_neq(order(value, resolved))) {
    return invalid(fmt::format("{} does not have the offset {} at that time; give only one of them",
                               name, offset_text(*offset)));
  }
  return resolved;
}

Result<Moment> scan_moment(Scanner& in, Kind kind, StatedOffset stated) {
  Moment value{kind};
  if (has_date(kind)) {
    BRAID_ASSIGN(value.days, scan_date(in));
  }
  if (!has_time(kind)) return value;
  if (in.take('T') || !has_date(kind) || in.take(' ')) {
    BRAID_ASSIGN(value.nanos, scan_time(in));
  } else if (!in.rest().starts_with('[')) {
    return value;
  }
  if (!has_zone(kind)) return value;
  return scan_zone(in, std::move(value), stated);
}

/// Amounts such as `1Y2.5M`, in the order of `units`.
void scan_amounts(Scanner& in, std::initializer_list<std::pair<char, DurationUnit>> units,
                  DurationSum& sum) {
  const auto* next = units.begin();
  do {
    const int sign = in.sign() < 0 ? -1 : 1;
    const Wide whole = in.number<Wide>(1, 30);
    const std::int64_t billionths = in.fraction();
    while (next != units.end() && !in.take(next->first)) ++next;
    in.require(next != units.end());
    if (next == units.end()) return;
    const DurationUnit unit = (next++)->second;
    sum.add(unit, sign * whole);
    sum.add({unit.group, unit.average_ns / kSecondNs}, Wide{sign} * billionths);
  } while (in.rest().find_first_of("+-0123456789") == 0);
}

/// The form `0001-02-03` or `00010203`.
Status scan_date_amounts(Scanner& in, DurationSum& sum) {
  sum.add(kYears, in.number(4, 4));
  const bool is_extended = in.take('-');
  const std::int64_t months = in.number(2, 2);
  in.require(!is_extended || in.take('-'));
  const std::int64_t days = in.number(2, 2);
  sum.add(kMonths, months);
  sum.add(kDays, days);
  BRAID_TRY(check_range("months", months, 0, 12));
  return check_range("days", days, 0, 31);
}

Result<Duration> scan_duration(Scanner& in) {
  const int sign = in.sign() < 0 ? -1 : 1;
  in.require(in.take('P'));
  const bool has_units = in.rest().find_first_of("YMWDHSymwdhs") != std::string_view::npos;
  DurationSum sum;
  if (!in.take('T')) {
    if (has_units) {
      scan_amounts(in, {{'Y', kYears}, {'M', kMonths}, {'W', kWeeks}, {'D', kDays}}, sum);
    } else {
      BRAID_TRY(scan_date_amounts(in, sum));
    }
    if (!in.take('T')) return sum.total(sign);
  }
  if (has_units) {
    scan_amounts(in, {{'H', kHours}, {'M', kMinutes}, {'S', kSeconds}}, sum);
  } else {
    in.require(in.digits_ahead() == 6 || in.rest().find(':') == 2);
    BRAID_ASSIGN(const std::int64_t nanos, scan_time(in));
    sum.add(kNanoseconds, nanos);
  }
  return sum.total(sign);
}

/// A syntax error takes precedence, because components are arbitrary after one.
template <class T>
Result<T> finished(Scanner& in, Result<T> value, std::string_view what, std::string_view text) {
  const Status syntax = value ? in.finish() : in.status();
  if (syntax && value) return value;
  return (syntax ? value.error() : syntax.error())
      .prefixed(fmt::format("{} is not a valid {}", excerpt(text), what));
}

}  // namespace

Result<Moment> parse_moment(Kind kind, std::string_view text, StatedOffset stated) {
  static constexpr std::array<std::string_view, 5> kExamples = {
      "2024-12-31", "23:59:30.5", "23:59:30+01:00", "2024-12-31T23:59:30",
      "2024-12-31T23:59:30+01:00"};
  Scanner in(text, kExamples[static_cast<std::size_t>(kind) - 1]);
  return finished(in, scan_moment(in, kind, stated), name_of(kind), text);
}

Result<Duration> parse_duration(std::string_view text) {
  Scanner in(text, "P1Y2M3DT4H5M6.5S");
  return finished(in, scan_duration(in), "duration", text);
}

Result<Zone> parse_zone(std::string_view text) {
  if (text == "Z" || text == "UTC") return Zone{};
  std::string name(text);
  std::replace(name.begin(), name.end(), ' ', '_');
  if (is_zone_name(name)) return Zone{0, std::move(name)};
  Scanner in(text, "+01:00' or 'Europe/Paris");
  in.require(!text.empty());
  BRAID_ASSIGN(const auto offset, finished(in, scan_offset(in), "time zone", text));
  return Zone{offset.value_or(0)};
}

}  // namespace braid::temporal
