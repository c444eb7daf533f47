// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/temporal/fields.h"
#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "query/datum/functions/registry.h"
#include "query/datum/temporal.h"
#include "query/datum/temporal_kernels.h"

namespace braid::functions {
namespace {

using base::same_name;
using datum::from_temporal;
using temporal::Kind;

Status check_component(const Call& call, std::string_view name, const Datum& value, TypeSet types) {
  if (is_in(value, types)) return Unit{};
  return wrong_type(call.label, fmt::format("{} for {}", describe(types), name), value);
}

bool has_null_entry(const Datum& map) {
  return std::any_of(map.entries().begin(), map.entries().end(),
                     [](const auto& entry) { return entry.second.is_null(); });
}

bool has_only_zone(const Datum& map) {
  return map.entries().size() == 1 && same_name(map.entries()[0].first, "timezone");
}

Result<temporal::Zone> zone_argument(const Call& call, const Datum& value) {
  BRAID_TRY(check_component(call, "timezone", value, kString));
  return temporal::parse_zone(value.text());
}

Result<temporal::Fields> fields_of(const Call& call, Kind kind, const Datum& map) {
  temporal::Fields fields;
  for (const auto& [name, value] : map.entries()) {
    const bool sets_date =
        has_date(kind) && (same_name(name, "date") || same_name(name, "datetime"));
    const bool sets_time =
        has_time(kind) && (same_name(name, "time") || same_name(name, "datetime"));
    if (sets_date || sets_time) {
      BRAID_TRY(check_component(call, name, value, kMoment));
      if ((sets_date && fields.date) || (sets_time && fields.time))
        return temporal::invalid("give either datetime, or date and time");
      if (sets_date) fields.date = moment_of(value);
      if (sets_time) fields.time = moment_of(value);
    } else if (same_name(name, "timezone")) {
      BRAID_ASSIGN(fields.zone, zone_argument(call, value));
    } else {
      BRAID_ASSIGN(auto* number, fields.number(name, kind));
      BRAID_TRY(check_component(call, name, value, kInteger));
      if (value.is(Type::natural)) return temporal::out_of_range(name + " is too large");
      *number = value.bits();
    }
  }
  return fields;
}

/// The optional argument is a zone, or a map with only a zone.
Result<Datum> current_moment(const Call& call, Kind kind, std::int64_t now_ms) {
  temporal::Zone zone;
  if (call.size > 0) {
    const bool is_wrapped = call[0].is(Type::map) && has_only_zone(call[0]);
    BRAID_ASSIGN(zone, zone_argument(call, is_wrapped ? call[0].entries()[0].second : call[0]));
  }
  BRAID_ASSIGN(auto now, at_instant(Wide{now_ms} * temporal::kMillisecondNs, std::move(zone)));
  return from_temporal(project(std::move(now), kind));
}

Result<Datum> construct_moment(const Call& call, Kind kind) {
  if (call.size == 0) return current_moment(call, kind, call.context.now_ms());
  if (call.size == 2) return parse_by_pattern(call, datum::type_of(kind));
  const Datum& source = call[0];
  if (source.is(datum::type_of(kind))) return source;
  if (source.is(Type::string))
    return from_temporal(parse_moment(kind, source.text(), temporal::StatedOffset::verify));
  const std::int64_t now_ms = call.context.now_ms();
  temporal::Fields fields;
  if (source.is(Type::map)) {
    if (has_null_entry(source)) return Datum();
    if (has_only_zone(source)) return current_moment(call, kind, now_ms);
    BRAID_ASSIGN(fields, fields_of(call, kind, source));
  } else {
    fields.date = fields.time = moment_of(source);
  }
  return from_temporal(build(kind, std::move(fields), now_ms));
}

Result<Datum> truncate_moment(const Call& call, Kind kind) {
  const std::int64_t now_ms = call.context.now_ms();
  temporal::Fields overrides;
  if (call.size == 3) {
    if (has_null_entry(call[2])) return Datum();
    BRAID_ASSIGN(overrides, fields_of(call, kind, call[2]));
  }
  auto value = call.size > 1 ? moment_of(call[1]) : temporal::from_epoch_ms(now_ms);
  return from_temporal(
      temporal::truncate(kind, call[0].text(), std::move(value), std::move(overrides), now_ms));
}

Result<Datum> construct_duration(const Call& call) {
  if (call.size == 2) return parse_by_pattern(call, Type::duration);
  if (call[0].is(Type::duration)) return call[0];
  if (call[0].is(Type::string)) return from_temporal(temporal::parse_duration(call[0].text()));
  if (has_null_entry(call[0])) return Datum();
  temporal::DurationSum sum;
  for (const auto& [name, count] : call[0].entries()) {
    BRAID_ASSIGN(const auto unit, temporal::duration_unit(name));
    BRAID_TRY(check_component(call, name, count, kNumber));
    if (count.is(Type::real)) {
      sum.add_real(unit, count.as_real());
    } else {
      sum.add(unit, wide_of(count));
    }
  }
  return from_temporal(sum.total());
}

Result<Datum> from_epoch(const Call& call) {
  return from_temporal(
      temporal::at_instant(wide_of(call[0]) * temporal::kSecondNs + wide_of(call[1]), {}));
}
Result<Datum> from_epoch_millis(const Call& call) {
  return from_temporal(temporal::at_instant(wide_of(call[0]) * temporal::kMillisecondNs, {}));
}
Result<Datum> timestamp(const Call& call) { return Datum::integer(call.context.now_ms()); }

template <Type Out>
std::optional<Column> construction_kernel(Columns arguments, std::size_t /*rows*/,
                                          TextBuilder& /*texts*/) {
  if (arguments.size() > 1) return std::nullopt;
  if (arguments[0]->packed_type() == Out) return *arguments[0];
  return truncated_moments(*arguments[0], "day", Out);
}

template <Type Out>
std::optional<Column> fields_kernel(std::span<const std::string> names, Columns values,
                                    std::size_t rows) {
  return moments_from_fields(names, values, rows, Out);
}

template <Type Out>
std::optional<Column> truncation_kernel(Columns arguments, std::size_t /*rows*/,
                                        TextBuilder& /*texts*/) {
  const Datum unit = constant_argument(*arguments[0], Type::string);
  if (arguments.size() != 2 || unit.is_null()) return std::nullopt;
  return truncated_moments(*arguments[1], unit.text(), Out);
}

std::optional<Column> epoch_kernel(Columns arguments, std::size_t /*rows*/,
                                   TextBuilder& /*texts*/) {
  return instants_from_epoch(*arguments[0], 1);
}

struct MomentKernels {
  Kernel construct = nullptr;
  datum::Function::EntriesKernel from_fields = nullptr;
  Kernel truncate = nullptr;
};
template <Type Out>
constexpr MomentKernels kMomentKernels = {construction_kernel<Out>, fields_kernel<Out>,
                                          truncation_kernel<Out>};

void add_moment_functions(Registry& registry, Kind kind) {
  const std::string name(name_of(kind));
  const TypeSet result = type_set(datum::type_of(kind));
  const auto construct = [kind](const Call& call) { return construct_moment(call, kind); };
  const auto truncated = [kind](const Call& call) { return truncate_moment(call, kind); };
  const auto at_start = [kind](const Call& call) {
    return current_moment(call, kind, call.context.now_ms());
  };
  const auto real_time = [kind](const Call& call) {
    return current_moment(call, kind, call.budget().time_source().now_ms());
  };
  MomentKernels kernels;
  if (kind == Kind::date) kernels = kMomentKernels<Type::date>;
  if (kind == Kind::date_time) kernels = kMomentKernels<Type::date_time>;
  registry.scalar(
      name, {kString | kMap | kMoment, kString}, result, construct,
      {.optional = 2, .kernel = kernels.construct, .entries_kernel = kernels.from_fields});
  registry.scalar(name + ".truncate", {kString, kMoment, kMap}, result, truncated,
                  {.optional = 2, .kernel = kernels.truncate});
  registry.scalar(name + ".statement", {kString | kMap}, result, at_start, {.optional = 1});
  registry.scalar(name + ".transaction", {kString | kMap}, result, at_start, {.optional = 1});
  registry.scalar(name + ".realtime", {kString | kMap}, result, real_time,
                  {.optional = 1, .is_volatile = true});
}

}  // namespace

void add_temporals(Registry& registry) {
  for (const Kind kind :
       {Kind::date, Kind::local_time, Kind::time, Kind::local_date_time, Kind::date_time})
    add_moment_functions(registry, kind);
  registry.scalar("datetime.fromEpoch", {kInteger, kInteger}, type_set(Type::date_time),
                  from_epoch);
  registry.scalar("datetime.fromEpochMillis", {kInteger}, type_set(Type::date_time),
                  from_epoch_millis, {.kernel = epoch_kernel});
  registry.scalar("timestamp", {}, kInteger, timestamp, {.can_fail = false});
  registry.scalar("duration", {kString | kMap | kDuration, kString}, kDuration, construct_duration,
                  {.optional = 1});
  const auto add_difference = [&](std::string_view name, std::optional<temporal::Group> only) {
    registry.scalar(name, {kMoment, kMoment}, kDuration, [only](const Call& call) {
      return from_temporal(between(moment_of(call[0]), moment_of(call[1]), only));
    });
  };
  add_difference("duration.between", std::nullopt);
  add_difference("duration.inMonths", temporal::Group::months);
  add_difference("duration.inDays", temporal::Group::days);
  add_difference("duration.inSeconds", temporal::Group::seconds);
}

}  // namespace braid::functions
