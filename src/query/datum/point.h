// SPDX-License-Identifier: Apache-2.0
// Points as datums.
// Layer: datum. Threads: pure functions.
#pragma once

#include <string_view>

#include "base/value/point.h"
#include "query/datum/datum.h"

namespace braid::datum {

/// Requires: a normalized point.
inline Datum from_point(const PointValue& point) { return Datum::boxed(Type::point, point); }
inline const PointValue& point_of(const Datum& value) { return value.unboxed<PointValue>(); }

/// The value of the component `crs`.
std::string_view crs_name(PointValue::System system);
/// A component such as `latitude`. `type_error` if the point has none of that name.
Result<Datum> point_field(const Datum& value, std::string_view name);

}  // namespace braid::datum
