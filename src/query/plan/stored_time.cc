// SPDX-License-Identifier: Apache-2.0
#include "query/plan/stored_time.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/value/value_text.h"
#include "query/datum/temporal.h"

namespace braid::algebra {

datum::Datum as_stored_instant(const datum::Datum& value) {
  const bool is_instant =
      value.is(datum::Type::date_time) || value.is(datum::Type::local_date_time);
  if (!is_instant || value.is_packed()) return value;
  temporal::Moment moment = datum::moment_of(value);
  moment.kind = temporal::Kind::date_time;
  moment.nanos -= moment.nanos % 1'000'000;
  return datum::as_utc_milliseconds(datum::from_temporal(std::move(moment)));
}

Result<DateTime> parse_stored_instant(std::string_view text) {
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos) return columnar::parse_date_time(text);
  const std::size_t end = std::min(text.find_first_not_of("0123456789", point + 1), text.size());
  const std::size_t kept = std::min(end, point + 4);
  return columnar::parse_date_time(std::string(text.substr(0, kept)).append(text.substr(end)));
}

}  // namespace braid::algebra
