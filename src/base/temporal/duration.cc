// SPDX-License-Identifier: Apache-2.0
#include "base/temporal/duration.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace braid::temporal {
namespace {

// Above every valid duration, and low enough that a few such numbers can be added.
constexpr Wide kSumNsMax = Wide{1} << 124U;

Error duration_overflow() {
  return out_of_range(
      "the duration is out of range: its months, days and seconds must each fit into a 64-bit "
      "integer");
}

Result<std::int64_t> add_to_date(std::int64_t start, Wide months, Wide days) {
  if (months == 0) return checked_day(start + days);
  CivilDate date = civil_date(start);
  constexpr Wide kTooManyMonths = Wide{kYearMax} * 100;
  date.month += static_cast<std::int64_t>(std::clamp(months, -kTooManyMonths, kTooManyMonths));
  BRAID_ASSIGN(const std::int64_t moved, checked_day(clamped_day(date)));
  return checked_day(moved + days);
}

Result<Moment> completed(const Moment& value, const Moment& other) {
  const std::int64_t days = has_date(value.kind) ? value.days : other.days;
  if (has_zone(value.kind)) return Moment{Kind::date_time, days, value.nanos, value.zone};
  return at_local_time(days, value.nanos, other.zone);
}

/// The date on which the last whole day from `from` towards `to` ends.
std::int64_t last_whole_day(const Moment& from, const Moment& to) {
  if (to.days > from.days && to.nanos < from.nanos) return to.days - 1;
  if (to.days < from.days && to.nanos > from.nanos) return to.days + 1;
  return to.days;
}

std::int64_t whole_months(std::int64_t from_day, std::int64_t to_day) {
  const CivilDate from = civil_date(from_day);
  const CivilDate to = civil_date(to_day);
  const std::int64_t months = (to.year - from.year) * 12 + to.month - from.month;
  if (months > 0 && to.day < from.day) return months - 1;
  if (months < 0 && to.day > from.day) return months + 1;
  return months;
}

}  // namespace

std::strong_ordering order(const Duration& left, const Duration& right) {
  const auto by_length = left.average_ns() <=> right.average_ns();
  if (std::is_neq(by_length)) return by_length;
  return std::pair(left.months, left.days) <=> std::pair(right.months, right.days);
}

void DurationSum::add(DurationUnit unit, Wide count) {
  const Wide count_max = kSumNsMax / unit.average_ns;
  has_overflowed_ = has_overflowed_ || count > count_max || count < -count_max;
  if (has_overflowed_) return;
  Wide& sum = ns_[static_cast<std::size_t>(unit.group)];
  sum += count * unit.average_ns;
  has_overflowed_ = sum > kSumNsMax || sum < -kSumNsMax;
}

void DurationSum::add_real(DurationUnit unit, long double count) {
  if (std::isnan(count) || std::abs(count) > static_cast<long double>(kSumNsMax)) {
    has_overflowed_ = true;
    return;
  }
  long double whole = 0;
  const long double ns = std::modf(count, &whole) * static_cast<long double>(unit.average_ns);
  add(unit, static_cast<Wide>(whole));
  // To the nearest nanosecond, and a half towards zero.
  add({unit.group, 1}, static_cast<Wide>(std::copysign(std::ceil(std::abs(ns) - 0.5L), ns)));
}

void DurationSum::add(const Duration& value, std::int64_t factor) {
  add(kMonths, Wide{value.months} * factor);
  add(kDays, Wide{value.days} * factor);
  add(kSeconds, Wide{value.seconds} * factor);
  add(kNanoseconds, Wide{value.nanos} * factor);
}

Result<Duration> DurationSum::total(std::int64_t divisor) const {
  if (has_overflowed_) return duration_overflow();
  const Wide month = Wide{kMonthNs} * divisor;
  const Wide day = Wide{kDayNs} * divisor;
  const Wide days_ns = ns_[1] + ns_[0] % month;
  const Wide time_ns = (ns_[2] + days_ns % day) / divisor;
  const Wide months = ns_[0] / month;
  const Wide days = days_ns / day;
  const Wide seconds = floor_div(time_ns, kSecondNs);
  if (!fits_64_bits(months) || !fits_64_bits(days) || !fits_64_bits(seconds))
    return duration_overflow();
  return Duration{static_cast<std::int64_t>(months), static_cast<std::int64_t>(days),
                  static_cast<std::int64_t>(seconds), floor_mod(time_ns, kSecondNs)};
}

Result<Duration> scale(const Duration& value, double factor, double divisor) {
  DurationSum sum;
  // Rounding to a double makes 10 months times 0.3 exactly 3 months.
  sum.add_real(kMonths, static_cast<double>(value.months) * factor / divisor);
  sum.add_real(kDays, static_cast<double>(value.days) * factor / divisor);
  sum.add_real(kNanoseconds, static_cast<long double>(value.time_ns()) * factor / divisor);
  return sum.total();
}

Result<Moment> add(const Moment& start, const Duration& amount, int sign) {
  const Wide time_ns = amount.time_ns() * sign;
  Moment out = start;
  if (!has_date(start.kind)) {
    out.nanos = floor_mod(start.nanos + time_ns, kDayNs);
    return out;
  }
  const Wide days = Wide{amount.days} * sign + (has_time(start.kind) ? 0 : time_ns / kDayNs);
  BRAID_ASSIGN(out.days, add_to_date(start.days, Wide{amount.months} * sign, days));
  if (!has_time(start.kind)) return out;
  if (out.days != start.days) {
    BRAID_ASSIGN(out, at_local_time(out.days, out.nanos, start.zone, start.zone.offset));
  }
  BRAID_ASSIGN(out, at_instant(out.epoch_ns() + time_ns, start.zone));
  out.kind = start.kind;
  return out;
}

Result<Duration> between(const Moment& from, const Moment& to, std::optional<Group> only) {
  BRAID_ASSIGN(Moment start, completed(from, to));
  BRAID_ASSIGN(Moment end, completed(to, from));
  Duration out;
  if (only != Group::seconds && has_date(from.kind) && has_date(to.kind)) {
    BRAID_ASSIGN(end, at_instant(end.epoch_ns(), start.zone));
    const std::int64_t last_day = last_whole_day(start, end);
    if (only != Group::days) out.months = whole_months(start.days, last_day);
    BRAID_ASSIGN(const std::int64_t reached, add_to_date(start.days, out.months, 0));
    if (only != Group::months) out.days = last_day - reached;
    BRAID_ASSIGN(start, add(start, out));
  }
  if (only && only != Group::seconds) return out;
  const Wide rest = end.epoch_ns() - start.epoch_ns();
  out.seconds = static_cast<std::int64_t>(floor_div(rest, kSecondNs));
  out.nanos = floor_mod(rest, kSecondNs);
  return out;
}

}  // namespace braid::temporal
