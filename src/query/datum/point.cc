// SPDX-License-Identifier: Apache-2.0
#include "query/datum/point.h"

#include <fmt/format.h>

#include "base/temporal/fields.h"
#include "base/util/ascii.h"

namespace braid::datum {

std::string_view crs_name(PointValue::System system) {
  const PointValue origin{system};
  if (origin.is_geographic()) return origin.has_z() ? "wgs-84-3d" : "wgs-84";
  return origin.has_z() ? "cartesian-3d" : "cartesian";
}

Result<Datum> point_field(const Datum& value, std::string_view name) {
  using base::same_name;
  const PointValue& point = point_of(value);
  const auto is_axis = [&](std::string_view letter, std::string_view geographic) {
    return same_name(name, letter) || (point.is_geographic() && same_name(name, geographic));
  };
  if (is_axis("x", "longitude")) return Datum::real(point.x);
  if (is_axis("y", "latitude")) return Datum::real(point.y);
  if (is_axis("z", "height") && point.has_z()) return Datum::real(point.z);
  if (same_name(name, "crs")) return Datum::view(crs_name(point.system));
  if (same_name(name, "srid")) return Datum::integer(static_cast<std::int64_t>(point.system));
  return temporal::invalid(fmt::format("a {} point has no component {}; use x, y, {}crs or srid",
                                       crs_name(point.system), temporal::excerpt(name),
                                       point.has_z() ? "z, " : ""));
}

}  // namespace braid::datum
