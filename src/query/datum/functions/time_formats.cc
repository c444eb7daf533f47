// SPDX-License-Identifier: Apache-2.0
// format(), temporal values from a text and a pattern, and apoc.date.*.
#include <fmt/format.h>

#include "base/temporal/fields.h"
#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "query/datum/functions/apoc_integers.h"
#include "query/datum/functions/registry.h"
#include "query/datum/functions/time_pattern.h"
#include "query/datum/temporal.h"

namespace braid::functions {
namespace {

using Dialect = TimePattern::Dialect;
constexpr std::string_view kDefaultDatePattern = "yyyy-MM-dd";
constexpr std::string_view kDefaultTimePattern = "yyyy-MM-dd HH:mm:ss";

template <class Temporal>
Result<Datum> formatted(const Temporal& value, std::string_view source, Dialect dialect) {
  BRAID_ASSIGN(const TimePattern pattern, TimePattern::compile(source, dialect));
  BRAID_ASSIGN(std::string text, pattern.format(value));
  return Datum::string(std::move(text));
}

Result<Datum> format_temporal(const Call& call) {
  if (call.size == 1) return Datum::string(scalar_text(call[0]));
  if (call[0].is(Type::duration))
    return formatted(duration_of(call[0]), call.text(1), Dialect::formatter);
  return formatted(moment_of(call[0]), call.text(1), Dialect::formatter);
}

/// `source` is a pattern or its name. For two names, the pattern depends on the value.
Result<Datum> format_by_name(temporal::Moment value, std::string_view source) {
  const bool is_instant = value.kind == temporal::Kind::date_time;
  if (is_instant && base::same_name(source, "iso_instant")) {
    BRAID_ASSIGN(value, temporal::at_instant(value.epoch_ns(), {}));
    std::string fraction;
    for (std::int64_t unit = temporal::kSecondNs; value.nanos % unit != 0; unit /= 1000)
      fraction += fraction.empty() ? ".SSS" : "SSS";
    return formatted(value, "uuuu-MM-dd'T'HH:mm:ss" + fraction + "X", Dialect::formatter);
  }
  if (is_instant && value.zone.offset == 0 && base::same_name(source, "rfc_1123_date_time"))
    source = "EEE, d MMM yyyy HH:mm:ss O";
  return formatted(value, source, Dialect::named);
}

Result<std::string> component_text(const temporal::Duration& value, const TimePattern::Part& part) {
  constexpr std::pair<std::string_view, std::string_view> kComponents[] = {
      {"yYu", "years"},       {"qQ", "quartersOfYear"}, {"ML", "monthsOfYear"},
      {"wW", "weeks"},        {"dD", "days"},           {"hHkK", "hours"},
      {"m", "minutesOfHour"}, {"s", "secondsOfMinute"}, {"A", "milliseconds"},
      {"N", "nanoseconds"}};
  for (const auto& [letters, name] : kComponents) {
    if (letters.find(part.letter) != std::string_view::npos)
      return fmt::format("{:0{}}", *number_field(value, name), part.count);
  }
  const std::string fraction = fmt::format(".{:09}", value.nanos);
  switch (part.letter) {
    case '[':
    case ']':
    case TimePattern::kLiteral: return part.literal;
    case 'S':
    case 'n': return fraction.substr(1, part.count);
    case TimePattern::kShortestFraction:
      return fraction.substr(0, fraction.find_last_not_of(".0") + 1);
    default: return TimePattern::duration_unit(part.letter).error();
  }
}

/// Unlike in format(), a letter stands for the same component whatever else the pattern has.
Result<Datum> format_components(const temporal::Duration& value, std::string_view source) {
  BRAID_ASSIGN(const TimePattern pattern, TimePattern::compile(source, Dialect::named));
  std::string out;
  for (std::size_t i = 0; i < pattern.parts.size(); ++i) {
    // The ISO patterns end in an optional offset.
    if (i > 0 && pattern.parts[i - 1].letter == '[' && pattern.parts[i].letter == 'X') {
      i = pattern.section_end(i - 1);
      continue;
    }
    BRAID_ASSIGN(const std::string text, component_text(value, pattern.parts[i]));
    out += text;
  }
  return Datum::string(std::move(out));
}

Result<Datum> convert_format(const Call& call) {
  if (call.text(0).empty()) return Datum();
  BRAID_ASSIGN(const TimePattern pattern, TimePattern::compile(call.text(1), Dialect::named));
  BRAID_ASSIGN(const temporal::Moment value, pattern.parse_moment(call.text(0)));
  return format_by_name(value, call.text(2, kDefaultDatePattern));
}

struct ClockUnit {
  std::string_view letter;
  /// Also that of the component.
  std::string_view name;
  /// 0 if it is only a component.
  std::int64_t ms = 0;
};

Result<ClockUnit> clock_unit(std::string_view given, bool needs_length = true) {
  constexpr ClockUnit kUnits[] = {{"ms", "millisecond", 1},     {"milli", "millisecond", 1},
                                  {"millis", "millisecond", 1}, {"s", "second", 1000},
                                  {"m", "minute", 60'000},      {"h", "hour", 3'600'000},
                                  {"d", "day", 86'400'000},     {"w", "weekday"},
                                  {"month", "month"},           {"year", "year"}};
  const std::string name = base::lower_case(given);
  for (const ClockUnit& unit : kUnits) {
    if (needs_length && unit.ms == 0) break;
    if (name == unit.letter || name == unit.name || name == std::string(unit.name) + 's')
      return unit;
  }
  return temporal::invalid(
      fmt::format("{} is no unit of time; use ms, s, m, h or d", temporal::excerpt(given)));
}

/// `start` plus the amount in the other unit, rounded towards zero.
Result<Datum> in_unit(const Call& call, Wide amount, std::string_view from, std::string_view to,
                      Wide start = 0) {
  BRAID_ASSIGN(const ClockUnit source, clock_unit(from));
  BRAID_ASSIGN(const ClockUnit target, clock_unit(to));
  return checked_integer(start + amount * source.ms / target.ms, call.label);
}

Result<temporal::Zone> java_zone(std::string_view name) {
  if (name.starts_with("GMT") || name.starts_with("UTC")) name.remove_prefix(3);
  return name.empty() ? temporal::Zone() : temporal::parse_zone(name);
}

Result<temporal::Moment> epoch_argument(const Call& call, std::string_view unit,
                                        std::string_view zone) {
  BRAID_ASSIGN(const Datum ms, in_unit(call, wide_of(call[0]), unit, "ms"));
  BRAID_ASSIGN(temporal::Zone place, java_zone(zone));
  return at_instant(wide_of(ms) * temporal::kMillisecondNs, std::move(place));
}

Result<Datum> as_epoch(const Call& call, const temporal::Moment& value) {
  return in_unit(call, temporal::floor_div(value.epoch_ns(), temporal::kMillisecondNs), "ms",
                 call.text(1, "ms"));
}

Result<Datum> format_epoch(const Call& call, std::string_view pattern) {
  if (!call.has(0)) return Datum();
  BRAID_ASSIGN(const temporal::Moment value,
               epoch_argument(call, call.text(1, "ms"), call.text(3)));
  return formatted(value, pattern.empty() ? kDefaultTimePattern : pattern, Dialect::simple);
}

Result<Datum> parse_epoch(const Call& call) {
  if (call.text(0).find_first_not_of(" \t\r\n") == std::string_view::npos) return Datum();
  BRAID_ASSIGN(const TimePattern pattern,
               TimePattern::compile(call.text(2).empty() ? kDefaultTimePattern : call.text(2),
                                    Dialect::simple));
  BRAID_ASSIGN(temporal::Moment value, pattern.parse_moment(call.text(0)));
  if (has_zone(value.kind)) return as_epoch(call, value);
  BRAID_ASSIGN(const temporal::Zone zone, java_zone(call.text(3)));
  // Of a local time that occurs twice, SimpleDateFormat takes the later instant.
  BRAID_ASSIGN(const temporal::Moment later, at_local_time(value.days + 1, value.nanos, zone));
  BRAID_ASSIGN(value, at_local_time(value.days, value.nanos, zone, later.zone.offset));
  return as_epoch(call, value);
}

Result<Datum> parse_iso_epoch(const Call& call) {
  BRAID_ASSIGN(const temporal::Moment value, parse_moment(temporal::Kind::date_time, call.text(0),
                                                          temporal::StatedOffset::verify));
  return as_epoch(call, value);
}

Result<Datum> epoch_field(const Call& call) {
  BRAID_ASSIGN(const ClockUnit unit, clock_unit(call.text(1, "d"), false));
  BRAID_ASSIGN(const temporal::Moment value, epoch_argument(call, "ms", call.text(2)));
  return checked_integer(*number_field(value, unit.name), call.label);
}

}  // namespace

Result<Datum> parse_by_pattern(const Call& call, Type type) {
  if (!call[0].is(Type::string))
    return wrong_type(call.label, "a String before a pattern", call[0]);
  BRAID_ASSIGN(const TimePattern pattern, TimePattern::compile(call.text(1), Dialect::formatter));
  if (type == Type::duration) return datum::from_temporal(pattern.parse_duration(call.text(0)));
  BRAID_ASSIGN(temporal::Moment value, pattern.parse_moment(call.text(0)));
  const auto kind =
      static_cast<temporal::Kind>(static_cast<int>(type) - static_cast<int>(Type::date) + 1);
  if (has_date(kind) ? has_date(value.kind) : has_time(value.kind))
    return datum::from_temporal(project(std::move(value), kind));
  return temporal::invalid(
      fmt::format("the pattern of {} needs {}", call.label, has_date(kind) ? "a year" : "an hour"));
}

void add_time_formats(Registry& registry) {
  const auto format = [](const Call& call) { return format_epoch(call, call.text(2)); };
  const auto format_iso = [](const Call& call) {
    return format_epoch(call, "yyyy-MM-dd'T'HH:mm:ss.SSSX");
  };
  const auto format_named = [](const Call& call) {
    const std::string_view source = call.text(1, kDefaultDatePattern);
    return call[0].is(Type::duration) ? format_components(duration_of(call[0]), source)
                                      : format_by_name(moment_of(call[0]), source);
  };
  const auto convert = [](const Call& call) {
    return in_unit(call, wide_of(call[0]), call.text(1), call.text(2));
  };
  const auto add = [](const Call& call) {
    return in_unit(call, wide_of(call[2]), call.text(3), call.text(1), wide_of(call[0]));
  };
  const auto now = [](const Call& call) {
    return Datum::integer(call.budget().time_source().now_ms());
  };
  registry.scalar("format", {kMoment | kDuration, kString}, kString, format_temporal,
                  {.optional = 1});
  registry.scalar("apoc.temporal.format", {kMoment | kDuration, kString}, kString, format_named,
                  {.optional = 1});
  registry.scalar("apoc.date.convertFormat", {kString, kString, kString}, kString, convert_format,
                  {.optional = 1});
  registry.scalar("apoc.date.format", {kNumber, kString, kString, kString}, kString,
                  with_integers(format), {.optional = 3, .takes_null = true});
  registry.scalar("apoc.date.parse", {kString, kString, kString, kString}, kInteger, parse_epoch,
                  {.optional = 3, .takes_null = true});
  registry.scalar("apoc.date.toISO8601", {kNumber, kString}, kString, with_integers(format_iso),
                  {.optional = 1});
  registry.scalar("apoc.date.fromISO8601", {kString}, kInteger, parse_iso_epoch);
  registry.scalar("apoc.date.field", {kNumber, kString, kString}, kInteger,
                  with_integers(epoch_field), {.optional = 2});
  registry.scalar("apoc.date.convert", {kNumber, kString, kString}, kInteger,
                  with_integers(convert));
  registry.scalar("apoc.date.add", {kNumber, kString, kNumber, kString}, kInteger,
                  with_integers(add));
  registry.scalar("apoc.date.currentTimestamp", {}, kInteger, now, {.is_volatile = true});
  registry.scalar("apoc.date.systemTimezone", {}, kString,
                  [](const Call&) { return Datum::view("UTC"); });
}

}  // namespace braid::functions
