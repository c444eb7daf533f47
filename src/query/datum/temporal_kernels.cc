// SPDX-License-Identifier: Apache-2.0
#include "query/datum/temporal_kernels.h"

#include <algorithm>
#include <array>
#include <chrono>

#include "base/temporal/fields.h"
#include "base/util/ascii.h"
#include "query/datum/kernel.h"

namespace braid::datum {
namespace {

namespace chrono = std::chrono;
using base::same_name;

constexpr std::int64_t kSecondMs = 1000;
constexpr std::int64_t kMinuteMs = 60 * kSecondMs;
constexpr std::int64_t kHourMs = 60 * kMinuteMs;
constexpr std::int64_t kDayMs = 24 * kHourMs;
/// Three times as many still fit into the 16-bit years of std::chrono.
constexpr std::int64_t kKernelDaysMax = 3'000'000;
constexpr std::int64_t kFourDigitYearMax = 9999;

bool is_within(std::int64_t value, std::int64_t limit) { return value >= -limit && value <= limit; }

bool are_within(const Column& values, std::int64_t limit) {
  // The sum or the difference is negative for a value outside.
  std::uint64_t signs = 0;
  for (const std::int64_t bits : values.bits()) {
    const auto value = static_cast<std::uint64_t>(bits);
    signs |=
        (static_cast<std::uint64_t>(limit) + value) | (static_cast<std::uint64_t>(limit) - value);
  }
  return !values.is_constant() && signs >> 63U == 0;
}

bool has_kernel_moments(const Column& values) {
  if (values.packed_type() == Type::date) return are_within(values, kKernelDaysMax);
  return values.packed_type() == Type::date_time && are_within(values, kKernelDaysMax * kDayMs);
}

/// Rounds down, which unsigned division does without a correction.
template <std::int64_t UnitMs>
std::int64_t whole_units(std::int64_t ms) {
  constexpr std::int64_t kBiasMs = kKernelDaysMax * kDayMs;
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(ms + kBiasMs) / UnitMs) -
         kBiasMs / UnitMs;
}

template <std::int64_t UnitMs, std::int64_t PeriodMs>
std::int64_t clock_field(std::int64_t ms) {
  return whole_units<UnitMs>(ms) - whole_units<PeriodMs>(ms) * (PeriodMs / UnitMs);
}

template <std::int64_t UnitMs, std::int64_t PeriodMs>
Column clock_fields(const Column& instants) {
  return map_packed(Type::integer, instants,
                    [](std::int64_t ms) { return clock_field<UnitMs, PeriodMs>(ms); });
}

template <std::int64_t UnitMs>
Column clock_starts(const Column& instants) {
  return map_packed(Type::date_time, instants,
                    [](std::int64_t ms) { return whole_units<UnitMs>(ms) * UnitMs; });
}

/// A day since the epoch.
struct EpochDay {
  std::int64_t number = 0;

  static std::int64_t of(chrono::sys_days date) { return date.time_since_epoch().count(); }
  chrono::year_month_day date() const { return chrono::sys_days(chrono::days(number)); }
  std::int64_t year() const { return static_cast<int>(date().year()); }
  std::int64_t month() const { return static_cast<unsigned>(date().month()); }
  std::int64_t day() const { return static_cast<unsigned>(date().day()); }
  std::int64_t quarter() const { return (month() + 2) / 3; }
  std::int64_t day_of_week() const { return temporal::floor_mod(number + 3, 7) + 1; }
  std::int64_t day_of_year() const { return number - year_start() + 1; }
  /// An ISO week belongs to the year of its Thursday.
  std::int64_t week() const { return (EpochDay{week_start() + 3}.day_of_year() + 6) / 7; }
  std::int64_t week_year() const { return EpochDay{week_start() + 3}.year(); }
  std::int64_t year_start() const { return of(date().year() / 1 / 1); }
  std::int64_t quarter_start() const {
    return of(date().year() / static_cast<int>(quarter() * 3 - 2) / 1);
  }
  std::int64_t month_start() const { return number - day() + 1; }
  std::int64_t week_start() const { return number - day_of_week() + 1; }
  std::int64_t day_start() const { return number; }
};

/// A date_time result is the midnight of the day that `Part` returns.
template <std::int64_t (EpochDay::*Part)() const>
[[gnu::flatten]] Column map_days(Type result, const Column& moments) {
  const bool has_time = moments.packed_type() == Type::date_time;
  const std::int64_t scale = result == Type::date_time ? kDayMs : 1;
  return map_packed(result, moments, [=](std::int64_t bits) {
    return (EpochDay{has_time ? whole_units<kDayMs>(bits) : bits}.*Part)() * scale;
  });
}

/// Writes `count` digits that end before `end`.
void put_digits(std::int64_t value, char* end, int count) {
  for (auto rest = static_cast<unsigned>(value); count > 0; --count, rest /= 10)
    *--end = static_cast<char>('0' + rest % 10);
}

}  // namespace

std::optional<Column> moment_fields(const Column& moments, std::string_view name) {
  constexpr Type kOut = Type::integer;
  if (!has_kernel_moments(moments)) return std::nullopt;
  if (same_name(name, "year")) return map_days<&EpochDay::year>(kOut, moments);
  if (same_name(name, "quarter")) return map_days<&EpochDay::quarter>(kOut, moments);
  if (same_name(name, "month")) return map_days<&EpochDay::month>(kOut, moments);
  if (same_name(name, "week")) return map_days<&EpochDay::week>(kOut, moments);
  if (same_name(name, "weekYear")) return map_days<&EpochDay::week_year>(kOut, moments);
  if (same_name(name, "day")) return map_days<&EpochDay::day>(kOut, moments);
  if (same_name(name, "ordinalDay")) return map_days<&EpochDay::day_of_year>(kOut, moments);
  if (same_name(name, "dayOfWeek") || same_name(name, "weekDay"))
    return map_days<&EpochDay::day_of_week>(kOut, moments);
  if (moments.packed_type() == Type::date) return std::nullopt;
  if (same_name(name, "hour")) return clock_fields<kHourMs, kDayMs>(moments);
  if (same_name(name, "minute")) return clock_fields<kMinuteMs, kHourMs>(moments);
  if (same_name(name, "second")) return clock_fields<kSecondMs, kMinuteMs>(moments);
  if (same_name(name, "millisecond")) return clock_fields<1, kSecondMs>(moments);
  if (same_name(name, "epochSeconds"))
    return map_packed(kOut, moments, [](std::int64_t ms) { return whole_units<kSecondMs>(ms); });
  if (same_name(name, "epochMillis"))
    return map_packed(kOut, moments, [](std::int64_t ms) { return ms; });
  return std::nullopt;
}

std::optional<Column> truncated_moments(const Column& moments, std::string_view unit, Type result) {
  if (!has_kernel_moments(moments)) return std::nullopt;
  if (same_name(unit, "year")) return map_days<&EpochDay::year_start>(result, moments);
  if (same_name(unit, "quarter")) return map_days<&EpochDay::quarter_start>(result, moments);
  if (same_name(unit, "month")) return map_days<&EpochDay::month_start>(result, moments);
  if (same_name(unit, "week")) return map_days<&EpochDay::week_start>(result, moments);
  if (same_name(unit, "day")) return map_days<&EpochDay::day_start>(result, moments);
  if (result == Type::date || moments.packed_type() == Type::date) return std::nullopt;
  if (same_name(unit, "hour")) return clock_starts<kHourMs>(moments);
  if (same_name(unit, "minute")) return clock_starts<kMinuteMs>(moments);
  if (same_name(unit, "second")) return clock_starts<kSecondMs>(moments);
  return std::nullopt;
}

std::optional<Column> shifted_moments(const Column& moments, const temporal::Duration& amount,
                                      int sign) {
  if (amount.nanos % temporal::kMillisecondNs != 0 ||
      !is_within(amount.months, kKernelDaysMax / 31) || !is_within(amount.days, kKernelDaysMax) ||
      !is_within(amount.seconds, kKernelDaysMax * temporal::kDaySeconds) ||
      !has_kernel_moments(moments)) {
    return std::nullopt;
  }
  const Type type = moments.packed_type();
  const std::int64_t day = type == Type::date ? 1 : kDayMs;
  const auto time_ms = static_cast<std::int64_t>(amount.time_ns() / temporal::kMillisecondNs);
  const std::int64_t step = sign * (amount.days * day + time_ms / (kDayMs / day));
  if (amount.months == 0)
    return map_packed(type, moments, [step](std::int64_t bits) { return bits + step; });
  return map_packed(type, moments,
                    [=, months = chrono::months(sign * amount.months)](std::int64_t bits) {
                      const EpochDay start{type == Type::date ? bits : whole_units<kDayMs>(bits)};
                      chrono::year_month_day end = start.date() + months;
                      if (!end.ok()) end = end.year() / end.month() / chrono::last;
                      return bits + (EpochDay::of(end) - start.number) * day + step;
                    });
}

std::optional<Column> instants_from_epoch(const Column& counts, std::int64_t unit_ms) {
  if (counts.packed_type() != Type::integer ||
      !are_within(counts, kKernelDaysMax * kDayMs / unit_ms))
    return std::nullopt;
  return map_packed(Type::date_time, counts,
                    [unit_ms](std::int64_t count) { return count * unit_ms; });
}

std::optional<Column> moments_from_fields(std::span<const std::string> names,
                                          std::span<const ColumnPointer> values, std::size_t rows,
                                          Type result) {
  if (result == Type::date_time && names.size() == 1) {
    if (names[0] == "epochMillis") return instants_from_epoch(*values[0], 1);
    if (names[0] == "epochSeconds") return instants_from_epoch(*values[0], kSecondMs);
  }
  constexpr std::array<std::string_view, 3> kNames = {"year", "month", "day"};
  if (names.empty() || names.size() > kNames.size()) return std::nullopt;
  const Column one = Column::constant(Datum::integer(1));
  std::array parts = {&one, &one, &one};
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto at = static_cast<std::size_t>(std::ranges::find(names, kNames[i]) - names.begin());
    if (at == names.size() || values[at]->packed_type() != Type::integer) return std::nullopt;
    parts[i] = values[at].get();
  }
  Column out;
  out.reserve(rows);
  for (std::size_t row = 0; row < rows; ++row) {
    if (std::ranges::any_of(parts, [row](const Column* part) { return part->is_null(row); })) {
      out.push_back({});
      continue;
    }
    const auto part = [&](std::size_t i) { return parts[i]->bits()[row * parts[i]->stride()]; };
    if (!is_within(part(0), kFourDigitYearMax) || !is_within(part(1), 12) ||
        !is_within(part(2), 31))
      return std::nullopt;
    const chrono::year_month_day date = chrono::year(static_cast<int>(part(0))) /
                                        static_cast<int>(part(1)) / static_cast<int>(part(2));
    if (!date.ok()) return std::nullopt;
    out.push_back(Datum::packed(result, EpochDay::of(date) * (result == Type::date ? 1 : kDayMs)));
  }
  return out;
}

std::optional<Column> moment_texts(const Column& moments, TextBuilder& texts) {
  if (!has_kernel_moments(moments)) return std::nullopt;
  const bool has_time = moments.packed_type() == Type::date_time;
  std::vector<Datum> out(moments.size());
  for (std::size_t row = 0; row < out.size(); ++row) {
    if (moments.is_null(row)) continue;
    const std::int64_t bits = moments.bits()[row];
    const chrono::year_month_day date =
        EpochDay{has_time ? whole_units<kDayMs>(bits) : bits}.date();
    const int year = static_cast<int>(date.year());
    if (year < 0 || year > kFourDigitYearMax) return std::nullopt;
    const std::int64_t fraction = has_time ? clock_field<1, kSecondMs>(bits) : 0;
    std::string_view form = "YYYY-MM-DD";
    if (has_time) form = fraction == 0 ? "YYYY-MM-DDThh:mm:ssZ" : "YYYY-MM-DDThh:mm:ss.fffZ";
    out[row] = texts.make(form.size(), [&](char* text) {
      copy_text(form, text);
      put_digits(year, text + 4, 4);
      put_digits(static_cast<unsigned>(date.month()), text + 7, 2);
      put_digits(static_cast<unsigned>(date.day()), text + 10, 2);
      if (!has_time) return;
      put_digits(clock_field<kHourMs, kDayMs>(bits), text + 13, 2);
      put_digits(clock_field<kMinuteMs, kHourMs>(bits), text + 16, 2);
      put_digits(clock_field<kSecondMs, kMinuteMs>(bits), text + 19, 2);
      if (fraction != 0) put_digits(fraction, text + 23, 3);
    });
  }
  return Column::of_datums(std::move(out));
}

}  // namespace braid::datum
