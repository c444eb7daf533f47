// SPDX-License-Identifier: Apache-2.0
// Temporal values as datums. Those that are not packed hold a Moment or a Duration.
// Layer: datum. Threads: pure functions.
#pragma once

#include <string>

#include "base/temporal/duration.h"
#include "query/datum/datum.h"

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

// Each requires a datum of a fitting type.
temporal::Moment moment_of(const Datum& value);
inline const temporal::Duration& duration_of(const Datum& value) {
  return value.unboxed<temporal::Duration>();
}
std::string temporal_text(const Datum& value);

}  // namespace braid::datum
