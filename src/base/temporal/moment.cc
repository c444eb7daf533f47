// SPDX-License-Identifier: Apache-2.0
#include "base/temporal/moment.h"

#include <array>
#include <utility>

#include <cctz/time_zone.h>

#include "base/temporal/zone_abbreviation.h"
#include "base/util/ascii.h"

namespace braid::temporal {
namespace {

Result<cctz::time_zone> rules_of(const std::string& name) {
  cctz::time_zone rules;
  // CCTZ would open any path that it is given.
  if (is_zone_name(name) && cctz::load_time_zone(name, &rules)) return rules;
  return invalid("unknown time zone " + excerpt(name) +
                 "; use an offset such as '+01:00' or a name from the installed tz database, such "
                 "as 'Europe/Paris'");
}

std::int32_t offset_at(const cctz::time_zone& rules, std::int64_t epoch_seconds) {
  return rules.lookup(cctz::time_point<cctz::seconds>(cctz::seconds(epoch_seconds))).offset;
}

}  // namespace

std::string_view name_of(Kind kind) {
  static constexpr std::array<std::string_view, 5> kNames = {"date", "localtime", "time",
                                                             "localdatetime", "datetime"};
  return kNames[static_cast<std::size_t>(kind) - 1];
}

bool is_zone_name(std::string_view name) {
  constexpr std::size_t kNameBytesMax = 64;
  if (name.size() > kNameBytesMax) return false;
  bool starts_part = true;
  for (const char c : name) {
    const bool is_inner = base::is_word_byte(c) || c == '+' || c == '-' || c == '/';
    if (!base::is_upper(c) && (starts_part || !is_inner)) return false;
    starts_part = c == '/';
  }
  return !starts_part;
}

Result<std::string> zone_abbreviation(const Moment& value) {
  BRAID_ASSIGN(const auto rules, rules_of(value.zone.name));
  const cctz::seconds seconds(value.epoch_seconds());
  return std::string(rules.lookup(cctz::time_point<cctz::seconds>(seconds)).abbr);
}

std::strong_ordering order(const Moment& left, const Moment& right) {
  const auto by_instant = left.epoch_ns() <=> right.epoch_ns();
  return std::is_neq(by_instant) ? by_instant : left.zone <=> right.zone;
}

Moment project(Moment value, Kind kind) {
  value.kind = kind;
  if (!has_date(kind)) value.days = 0;
  if (!has_time(kind)) value.nanos = 0;
  if (!has_zone(kind)) value.zone.offset = 0;
  if (kind != Kind::date_time) value.zone.name.clear();
  return value;
}

Moment from_epoch_ms(std::int64_t ms) {
  constexpr std::int64_t kDayMs = kDayNs / kMillisecondNs;
  return {Kind::date_time, floor_div(ms, kDayMs), floor_mod(ms, kDayMs) * kMillisecondNs};
}

std::optional<std::int64_t> exact_epoch_ms(const Moment& value) {
  if (value.kind != Kind::date_time || value.zone != Zone{} || value.nanos % kMillisecondNs != 0) {
    return std::nullopt;
  }
  const Wide ms = value.epoch_ns() / kMillisecondNs;
  if (!fits_64_bits(ms)) return std::nullopt;
  return static_cast<std::int64_t>(ms);
}

Result<Moment> at_instant(Wide epoch_ns, Zone zone) {
  if (!zone.name.empty()) {
    BRAID_TRY(checked_day(epoch_ns / kDayNs / 2));  // keeps the lookup far from overflow
    BRAID_ASSIGN(const auto rules, rules_of(zone.name));
    zone.offset = offset_at(rules, static_cast<std::int64_t>(floor_div(epoch_ns, kSecondNs)));
  }
  const Wide local = epoch_ns + Wide{zone.offset} * kSecondNs;
  BRAID_ASSIGN(const std::int64_t days, checked_day(floor_div(local, kDayNs)));
  return Moment{Kind::date_time, days, floor_mod(local, kDayNs), std::move(zone)};
}

Result<Moment> at_local_time(std::int64_t days, std::int64_t nanos, const Zone& zone,
                             std::optional<std::int32_t> preferred_offset) {
  Moment out{Kind::date_time, days, nanos, zone};
  if (zone.name.empty()) return out;
  BRAID_ASSIGN(const auto rules, rules_of(zone.name));
  if (preferred_offset) {
    out.zone.offset = *preferred_offset;
    if (offset_at(rules, out.epoch_seconds()) == *preferred_offset) return out;
  }
  const CivilDate date = civil_date(days);
  const auto found =
      rules.lookup(cctz::civil_second(date.year, date.month, date.day, 0, 0, nanos / kSecondNs));
  return at_instant(Wide{found.pre.time_since_epoch().count()} * kSecondNs + nanos % kSecondNs,
                    zone);
}

}  // namespace braid::temporal
