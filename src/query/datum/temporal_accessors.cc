// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "base/temporal/iso.h"
#include "braid/temporal.h"
#include "query/datum/convert.h"
#include "query/datum/temporal.h"

namespace braid {
namespace {

/// Reads any of the five kinds into the struct that has all parts.
std::optional<ZonedDateTime> read_parts(const Value& value, temporal::Kind kind) {
  if (value.tag() != static_cast<Value::Tag>(kind) && !value.is<Date>() && !value.is<DateTime>())
    return std::nullopt;
  const auto converted = datum::from_value(value);
  if (!converted || !converted->is(datum::type_of(kind))) return std::nullopt;
  temporal::Moment moment = moment_of(*converted);
  const temporal::CivilDate date = temporal::civil_date(moment.days);
  const std::int64_t seconds = moment.nanos / temporal::kSecondNs;
  const auto narrow = [](std::int64_t part) { return static_cast<std::int32_t>(part); };
  return ZonedDateTime{{narrow(date.year), narrow(date.month), narrow(date.day)},
                       {narrow(seconds / 3600), narrow(seconds / 60 % 60), narrow(seconds % 60),
                        narrow(moment.nanos % temporal::kSecondNs)},
                       moment.zone.offset,
                       std::move(moment.zone.name)};
}

template <class T>
Result<Value> public_value(Result<T> value) {
  if (!value) return std::move(value).error();
  return to_value(datum::from_temporal(*std::move(value)), {});
}

Result<Value> join_parts(const ZonedDateTime& parts, temporal::Kind kind) {
  using temporal::kOffsetSecondsMax;
  const auto& [date, time, offset, name] = parts;
  BRAID_ASSIGN(const auto days, temporal::calendar_day({date.year, date.month, date.day}));
  BRAID_ASSIGN(const auto nanos, temporal::time_of_day(time.hour, time.minute, time.second));
  BRAID_TRY(temporal::check_range("nanosecond", time.nanosecond, 0, temporal::kSecondNs - 1));
  BRAID_TRY(temporal::check_range("offset_seconds", offset, -kOffsetSecondsMax, kOffsetSecondsMax));
  temporal::Zone zone{offset};
  if (!name.empty()) {
    BRAID_ASSIGN(zone, temporal::parse_zone(name));
  }
  auto moment = at_local_time(days, nanos + time.nanosecond, zone, offset);
  if (moment) moment->kind = kind;
  return public_value(std::move(moment));
}

}  // namespace

std::int64_t ZonedDateTime::epoch_seconds() const {
  const std::int64_t days = temporal::month_start(date.year, date.month) + date.day - 1;
  return ((days * 24 + time.hour) * 60 + time.minute) * 60 + time.second - offset_seconds;
}

std::optional<LocalDate> as_date(const Value& value) {
  const auto parts = read_parts(value, temporal::Kind::date);
  return parts ? std::optional(parts->date) : std::nullopt;
}

std::optional<LocalTime> as_local_time(const Value& value) {
  const auto parts = read_parts(value, temporal::Kind::local_time);
  return parts ? std::optional(parts->time) : std::nullopt;
}

std::optional<ZonedTime> as_zoned_time(const Value& value) {
  const auto parts = read_parts(value, temporal::Kind::time);
  return parts ? std::optional(ZonedTime{parts->time, parts->offset_seconds}) : std::nullopt;
}

std::optional<LocalDateTime> as_local_date_time(const Value& value) {
  const auto parts = read_parts(value, temporal::Kind::local_date_time);
  return parts ? std::optional(LocalDateTime{parts->date, parts->time}) : std::nullopt;
}

std::optional<ZonedDateTime> as_zoned_date_time(const Value& value) {
  return read_parts(value, temporal::Kind::date_time);
}

std::optional<Duration> as_duration(const Value& value) {
  if (value.tag() != Value::Tag::kDuration || !value.is<std::string>()) return std::nullopt;
  const auto parsed = temporal::parse_duration(*value.as<std::string>());
  if (!parsed) return std::nullopt;
  return Duration{parsed->months, parsed->days, parsed->seconds, parsed->nanos};
}

Result<Value> make_value(const LocalDate& value) {
  return join_parts({value}, temporal::Kind::date);
}

Result<Value> make_value(const LocalTime& value) {
  return join_parts({{}, value}, temporal::Kind::local_time);
}

Result<Value> make_value(const ZonedTime& value) {
  return join_parts({{}, value.time, value.offset_seconds}, temporal::Kind::time);
}

Result<Value> make_value(const LocalDateTime& value) {
  return join_parts({value.date, value.time}, temporal::Kind::local_date_time);
}

Result<Value> make_value(const ZonedDateTime& value) {
  return join_parts(value, temporal::Kind::date_time);
}

Result<Value> make_value(const Duration& value) {
  temporal::DurationSum sum;
  sum.add(temporal::Duration{value.months, value.days, value.seconds});
  sum.add(temporal::kNanoseconds, value.nanoseconds);
  return public_value(sum.total());
}

Result<Value> parse_temporal(Value::Tag type, std::string_view text) {
  if (type == Value::Tag::kNone || type > Value::Tag::kDuration) {
    return Error(ErrorCode::bad_request, "parse_temporal() needs a tag from kDate to kDuration");
  }
  if (type == Value::Tag::kDuration) return public_value(temporal::parse_duration(text));
  return public_value(
      parse_moment(static_cast<temporal::Kind>(type), text, temporal::StatedOffset::verify));
}

}  // namespace braid
