// SPDX-License-Identifier: Apache-2.0
// Temporal values as datums. Those that are not packed hold a Moment or a Duration.
// Layer: datum. Threads: pure functions.
#pragma once

#include <string>

#include "base/temporal/duration.h"
#include "query/datum/column.h"

namespace braid::datum {

constexpr Type type_of(temporal::Kind kind) {
  return static_cast<Type>(static_cast<int>(Type::date) + static_cast<int>(kind) - 1);
}
inline bool is_moment(const Datum& value) {
  return value.is_temporal() && !value.is(Type::duration);
}

/// Packed whenever possible.
Datum from_temporal(temporal::Moment value);
Datum from_temporal(const temporal::Duration& value);
template <class T>
Result<Datum> from_temporal(Result<T> value) {
  if (!value) return std::move(value).error();
  return from_temporal(*std::move(value));
}

/// A date_time as the same instant in UTC, if that is a whole millisecond. Otherwise the value.
Datum as_utc_milliseconds(const Datum& value);
/// A local_date_time as a date_time in UTC, or the reverse if `wanted` is local_date_time. Other
/// values stay.
Datum assuming_utc(const Datum& value, Type wanted = Type::date_time);
/// The same for each row. Returns `values` itself if none has the other type.
ColumnPointer assuming_utc(const ColumnPointer& values, Type wanted = Type::date_time);

// Each requires a datum of a fitting type.
temporal::Moment moment_of(const Datum& value);
inline const temporal::Duration& duration_of(const Datum& value) {
  return value.unboxed<temporal::Duration>();
}
std::string temporal_text(const Datum& value);

}  // namespace braid::datum
