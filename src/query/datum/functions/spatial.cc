// SPDX-License-Identifier: Apache-2.0
// point() and the functions of points.
#include <algorithm>
#include <cmath>
#include <numbers>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "query/datum/functions/registry.h"
#include "query/datum/point.h"

namespace braid::functions {
namespace {

using datum::point_of;

/// Null if the map has none of the names, in any case.
Result<Datum> point_component(const Call& call, std::initializer_list<std::string_view> names,
                              TypeSet types) {
  for (const std::string_view name : names) {
    for (const auto& [key, value] : call[0].entries()) {
      if (!base::same_name(key, name)) continue;
      if (is_in(value, types)) return value;
      return wrong_type(call.label, fmt::format("{} for {}", describe(types), name), value);
    }
  }
  return Datum();
}

Result<PointValue::System> system_of(const Call& call, bool has_longitude, bool has_z) {
  using enum PointValue::System;
  BRAID_ASSIGN(const Datum crs, point_component(call, {"crs"}, kString));
  BRAID_ASSIGN(const Datum srid, point_component(call, {"srid"}, kInteger));
  const auto fits = [&](PointValue::System system) {
    const bool is_alias =
        system == kWgs84 && crs.has_text() && base::same_name(crs.text(), "wgs-84-2d");
    return (crs.is_null() || is_alias || base::same_name(crs.text(), datum::crs_name(system))) &&
           (srid.is_null() || srid.bits() == static_cast<std::int64_t>(system));
  };
  const PointValue::System flat = has_z ? kCartesian3d : kCartesian;
  const PointValue::System round = has_z ? kWgs84WithHeight : kWgs84;
  if (!has_longitude && fits(flat)) return flat;
  if (fits(round)) return round;
  const auto text = [](PointValue::System system) {
    return fmt::format("'{}' (srid {})", datum::crs_name(system), static_cast<int>(system));
  };
  return temporal::invalid(fmt::format("the crs of a point with these coordinates must be {}{}",
                                       has_longitude ? "" : text(flat) + " or ", text(round)));
}

Result<Datum> construct_point(const Call& call) {
  BRAID_TRY(call.budget().step(call[0].entries().size()));
  if (std::ranges::any_of(call[0].entries(),
                          [](const auto& each) { return each.second.is_null(); }))
    return Datum();
  BRAID_ASSIGN(Datum x, point_component(call, {"x"}, kNumber));
  BRAID_ASSIGN(Datum y, point_component(call, {"y"}, kNumber));
  const bool has_longitude = x.is_null() || y.is_null();
  BRAID_ASSIGN(Datum z, point_component(call, {"z"}, kNumber));
  if (has_longitude) {
    BRAID_ASSIGN(x, point_component(call, {"longitude"}, kNumber));
    BRAID_ASSIGN(y, point_component(call, {"latitude"}, kNumber));
    BRAID_ASSIGN(z, point_component(call, {"z", "height"}, kNumber));
  }
  if (x.is_null() || y.is_null())
    return temporal::invalid("a point needs either x and y, or longitude and latitude");
  BRAID_ASSIGN(const auto system, system_of(call, has_longitude, !z.is_null()));
  const auto point =
      columnar::normalized({system, x.as_real(), y.as_real(), z.is_null() ? 0 : z.as_real()});
  if (!point) return temporal::invalid(point.error().message());
  return datum::from_point(*point);
}

bool are_in_one_system(const Call& call) {
  for (std::size_t i = 0; i < call.size; ++i) {
    if (!call[i].is(Type::point) || point_of(call[i]).system != point_of(call[0]).system)
      return false;
  }
  return true;
}

Result<Datum> point_distance(const Call& call) {
  constexpr double kEarthRadiusMetres = 6'378'140;
  constexpr double kDegree = std::numbers::pi / 180;
  if (!are_in_one_system(call)) return Datum();
  const PointValue& a = point_of(call[0]);
  const PointValue& b = point_of(call[1]);
  if (!a.is_geographic())
    return Datum::real(std::hypot(std::hypot(a.x - b.x, a.y - b.y), a.z - b.z));
  const auto haversine = [](double from, double to) {
    return std::pow(std::sin((to * kDegree - from * kDegree) / 2), 2);
  };
  const double share =
      std::min(1.0, haversine(a.y, b.y) +
                        std::cos(a.y * kDegree) * std::cos(b.y * kDegree) * haversine(a.x, b.x));
  const double angle = 2 * std::atan2(std::sqrt(share), std::sqrt(1 - share));
  return Datum::real(std::hypot(angle * (kEarthRadiusMetres + (a.z + b.z) / 2), a.z - b.z));
}

Result<Datum> is_within_box(const Call& call) {
  if (!are_in_one_system(call)) return Datum();
  const PointValue& point = point_of(call[0]);
  const PointValue& low = point_of(call[1]);
  const PointValue& high = point_of(call[2]);
  const bool crosses_antimeridian = point.is_geographic() && low.x > high.x;
  const bool has_x = crosses_antimeridian ? low.x <= point.x || point.x <= high.x
                                          : low.x <= point.x && point.x <= high.x;
  return Datum::boolean(has_x && low.y <= point.y && point.y <= high.y && low.z <= point.z &&
                        point.z <= high.z);
}

}  // namespace

std::string point_expression(const Datum& value) {
  const PointValue& point = point_of(value);
  const auto text = [](double number) { return scalar_text(Datum::real(number)); };
  return fmt::format("point({{x: {}, y: {}{}, crs: '{}'}})", text(point.x), text(point.y),
                     point.has_z() ? ", z: " + text(point.z) : "", datum::crs_name(point.system));
}

void add_spatial(Registry& registry) {
  registry.scalar("point", {kMap}, kPoint, construct_point);
  for (const char* name : {"point.distance", "distance"})
    registry.scalar(name, {kAnyType, kAnyType}, kReal, point_distance, {.can_fail = false});
  registry.scalar("point.withinBBox", {kAnyType, kAnyType, kAnyType}, kBoolean, is_within_box,
                  {.can_fail = false});
}

}  // namespace braid::functions
