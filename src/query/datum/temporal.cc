// SPDX-License-Identifier: Apache-2.0
#include "query/datum/temporal.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/temporal/fields.h"
#include "base/temporal/iso.h"
#include "query/datum/convert.h"

namespace braid::datum {

static_assert(type_of(temporal::Kind::date_time) == Type::date_time);

Datum from_temporal(temporal::Moment value) {
  const Type type = type_of(value.kind);
  if (type == Type::date) return Datum::packed(type, value.days);
  if (type == Type::local_time) return Datum::packed(type, value.nanos);
  if (const auto ms = temporal::exact_epoch_ms(value)) return Datum::packed(type, *ms);
  return Datum::boxed(type, std::move(value));
}

Datum from_temporal(const temporal::Duration& value) { return Datum::boxed(Type::duration, value); }

temporal::Moment moment_of(const Datum& value) {
  if (!value.is_packed()) return value.unboxed<temporal::Moment>();
  if (value.is(Type::date)) return {temporal::Kind::date, value.bits()};
  if (value.is(Type::local_time)) return {temporal::Kind::local_time, 0, value.bits()};
  return temporal::from_epoch_ms(value.bits());
}

std::string temporal_text(const Datum& value) {
  return is_moment(value) ? to_text(moment_of(value)) : to_text(duration_of(value));
}

Result<Datum> temporal_field(const Datum& value, std::string_view name) {
  std::optional<temporal::Wide> number;
  if (value.is(Type::duration)) {
    number = number_field(duration_of(value), name);
  } else if (is_moment(value)) {
    const temporal::Moment moment = moment_of(value);
    if (auto text = text_field(moment, name)) return Datum::string(*std::move(text));
    number = number_field(moment, name);
  }
  if (!number) {
    return fault(
        "TypeError", "InvalidArgumentType",
        fmt::format("a {} has no component {}", name_of(value.type()), temporal::excerpt(name)));
  }
  if (!temporal::fits_64_bits(*number)) {
    return temporal::out_of_range(
        fmt::format("{} does not fit into a 64-bit integer; use a larger unit", name));
  }
  return Datum::integer(static_cast<std::int64_t>(*number));
}

Datum as_utc_milliseconds(const Datum& value) {
  if (!value.is(Type::date_time) || value.is_packed()) return value;
  const temporal::Wide ns = moment_of(value).epoch_ns();
  const auto ms = static_cast<std::int64_t>(ns / 1'000'000);
  return temporal::Wide{ms} * 1'000'000 == ns ? Datum::packed(Type::date_time, ms) : value;
}

Datum assuming_utc(const Datum& value, Type wanted) {
  const bool adds_zone = wanted == Type::date_time;
  if (!value.is(adds_zone ? Type::local_date_time : Type::date_time)) return value;
  temporal::Moment moment = moment_of(value);
  if (moment.zone != temporal::Zone{}) return value;
  moment.kind = adds_zone ? temporal::Kind::date_time : temporal::Kind::local_date_time;
  return from_temporal(std::move(moment));
}

ColumnPointer assuming_utc(const ColumnPointer& values, Type wanted) {
  const Type other = wanted == Type::date_time ? Type::local_date_time : Type::date_time;
  const auto is_other = [other](const Datum& value) { return value.is(other); };
  if (values->packed_type() != other && std::ranges::none_of(values->datums(), is_other))
    return values;
  if (values->is_constant()) return share(Column::constant(assuming_utc((*values)[0], wanted)));
  Column out;
  for (std::size_t row = 0; row < values->size(); ++row)
    out.push_back(assuming_utc((*values)[row], wanted));
  return share(std::move(out));
}

}  // namespace braid::datum
