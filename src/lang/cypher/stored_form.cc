// SPDX-License-Identifier: Apache-2.0
#include "lang/cypher/stored_form.h"

#include "columnar/number.h"
#include "datum/temporal.h"

namespace braid::cypher {
namespace {

/// As in a load, a time without a zone is in UTC, and its midnight is a date.
datum::Datum local_time_as(datum::Type type, const datum::Datum& value) {
  if (!value.is(datum::Type::local_date_time)) return value;
  const temporal::Wide unit_ns = type == datum::Type::date ? 86'400'000'000'000 : 1'000'000;
  temporal::Moment moment = datum::moment_of(value);
  const auto count = static_cast<std::int64_t>(moment.epoch_ns() / unit_ns);
  if (count * unit_ns == moment.epoch_ns()) return datum::Datum::packed(type, count);
  if (type == datum::Type::date) return value;
  moment.kind = temporal::Kind::date_time;
  return datum::from_temporal(moment);
}

datum::Datum as_stored(const datum::Datum& value, columnar::ScalarKind kind) {
  if (value.is(datum::Type::list)) {
    datum::Datum::List elements;
    for (const datum::Datum& element : value.elements())
      elements.push_back(as_stored(element, kind));
    return datum::Datum::list(std::move(elements));
  }
  if (kind == columnar::ScalarKind::date) return local_time_as(datum::Type::date, value);
  if (kind == columnar::ScalarKind::date_time)
    return datum::as_utc_milliseconds(local_time_as(datum::Type::date_time, value));
  if (kind == columnar::ScalarKind::f64)
    return value.is_number() ? datum::Datum::real(value.as_real()) : value;
  const auto rounded = value.is_number() ? columnar::nearest_f32(value.as_real()) : std::nullopt;
  return rounded ? datum::Datum::real(datum::widen(*rounded, datum::F32As::decimal)) : value;
}

}  // namespace

algebra::Expression in_stored_form(algebra::Expression value, columnar::ScalarKind kind) {
  // Other expressions stay as they are for a Date, so that the optimizer can estimate them.
  const bool is_date_parameter =
      kind == columnar::ScalarKind::date && value.kind == algebra::Expression::Kind::parameter;
  if (!is_date_parameter && kind != columnar::ScalarKind::date_time &&
      kind != columnar::ScalarKind::f32 && kind != columnar::ScalarKind::f64)
    return value;
  if (value.kind == algebra::Expression::Kind::literal) {
    value.value = as_stored(value.value, kind);
    return value;
  }
  const auto apply = [kind](std::span<const datum::ColumnPointer> arguments, std::size_t rows,
                            datum::CallContext& context) -> Result<datum::Column> {
    datum::Column column;
    for (std::size_t row = 0; row < rows; ++row) {
      datum::Datum stored = as_stored((*arguments[0])[row], kind);
      BRAID_TRY(stored.charge(context.budget));
      column.push_back(std::move(stored));
    }
    return column;
  };
  algebra::Expression out = algebra::unary(algebra::Expression::Kind::call, std::move(value));
  out.function = std::make_shared<datum::Function>(
      datum::Function{.name = std::string(name_of(kind)), .apply = apply, .can_fail = false});
  return out;
}

}  // namespace braid::cypher
