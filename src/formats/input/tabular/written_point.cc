// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/written_point.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/point.h"

namespace braid::tabular {
namespace {

using PointSystem = PointValue::System;
using PointMembers = std::map<std::string, std::string_view>;

Error point_error(std::string message) { return {ErrorCode::type_error, std::move(message)}; }

Error malformed_point_error() {
  return point_error(
      "the point is malformed; write it like {x: 1, y: 2} or {latitude: 59.9, longitude: 10.7}");
}

/// Takes a name or an SRID.
Result<PointSystem> point_system_named(std::string_view name) {
  constexpr std::pair<std::string_view, PointSystem> kSystems[] = {
      {"cartesian", PointSystem::kCartesian},
      {"cartesian-3d", PointSystem::kCartesian3d},
      {"wgs-84", PointSystem::kWgs84},
      {"wgs-84-3d", PointSystem::kWgs84WithHeight}};
  for (const auto& [known, system] : kSystems) {
    if (base::same_name(name, known) || name == std::to_string(static_cast<unsigned>(system)))
      return system;
  }
  return point_error("the coordinate system must be cartesian, cartesian-3D, WGS-84 or WGS-84-3D");
}

/// Leaves out the members that are null.
Result<PointMembers> split_point_members(std::string_view text) {
  constexpr std::string_view kPadding = " \t\r\n\"'`";
  if (!text.starts_with('{') || !text.ends_with('}') || std::ranges::count(text, ',') > 8)
    return malformed_point_error();
  PointMembers members;
  for (const std::string_view member : base::split_at(text.substr(1, text.size() - 2), ',')) {
    const std::size_t colon = member.find(':');
    if (colon == std::string_view::npos) return malformed_point_error();
    const std::string_view value = base::trim(member.substr(colon + 1), kPadding);
    if (value != "null" && value != "None" &&
        !members.emplace(base::lower_case(base::trim(member.substr(0, colon), kPadding)), value)
             .second)
      return malformed_point_error();
  }
  return members;
}

Result<Value> read_point_map(std::string_view text, std::string_view crs) {
  BRAID_ASSIGN(PointMembers members, split_point_members(text));
  const auto take = [&](const char* name) -> std::optional<std::string_view> {
    const auto found = members.extract(name);
    return found.empty() ? std::nullopt : std::optional(found.mapped());
  };
  const bool is_geographic = members.contains("latitude");
  const auto x = base::parse_number<double>(take(is_geographic ? "longitude" : "x").value_or(""));
  const auto y = base::parse_number<double>(take(is_geographic ? "latitude" : "y").value_or(""));
  const auto third = take(is_geographic && members.contains("height") ? "height" : "z");
  const auto z = base::parse_number<double>(third.value_or("0"));
  const auto srid = take("srid");
  const auto name = take("crs");
  if (!x || !y || !z || !members.empty()) return malformed_point_error();
  if (crs.empty() && is_geographic) crs = third ? "wgs-84-3d" : "wgs-84";
  if (crs.empty()) crs = third ? "cartesian-3d" : "cartesian";
  BRAID_ASSIGN(const PointSystem system, point_system_named(name.value_or(srid.value_or(crs))));
  BRAID_ASSIGN(const PointSystem other, point_system_named(srid.value_or(name.value_or(crs))));
  const PointValue point{system, *x, *y, *z};
  if (system != other || point.has_z() != third.has_value() ||
      (is_geographic && !point.is_geographic()))
    return point_error("the coordinates do not fit the coordinate system; correct one of them");
  return make_point(point);
}

}  // namespace

Result<Value> read_written_point(std::string_view text, std::string_view crs) {
  constexpr std::string_view kFunction = "point(";
  text = base::trim(text);
  if (base::same_name(text.substr(0, kFunction.size()), kFunction) && text.ends_with(')') &&
      text.find('{') != std::string_view::npos)
    text = base::trim(text.substr(kFunction.size(), text.size() - kFunction.size() - 1));
  if (text.starts_with('{')) return read_point_map(text, crs);
  std::string known = base::upper_case(text);
  if (known.starts_with("POINT")) {
    if (crs.empty()) {
      return point_error(
          "the point has no coordinate system; give the column one, as in :point{crs:WGS-84} or "
          ":point{crs:cartesian}");
    }
    BRAID_ASSIGN(const PointSystem system, point_system_named(crs));
    known = fmt::format("{}{};{}", columnar::kPointPrefix, static_cast<unsigned>(system), known);
  }
  if (!known.starts_with(columnar::kPointPrefix)) return malformed_point_error();
  BRAID_ASSIGN(const PointValue point, columnar::parse_point(known));
  return make_point(point);
}

Result<Value> read_written_points(std::string_view text, char delimiter, std::string_view crs) {
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  Value::List points;
  // A point ends with a bracket, and may contain the delimiter.
  for (text = base::trim(text); !text.empty();) {
    std::size_t end = text.find_first_of("})");
    if (end == std::string_view::npos) return malformed_point_error();
    end = std::min(text.find_first_not_of(") '\"", end + 1), text.size());
    BRAID_ASSIGN(points.emplace_back(),
                 read_written_point(base::trim(text.substr(0, end), " '\""), crs));
    if (end < text.size() && text[end] != delimiter && text[end] != ',')
      return malformed_point_error();
    text = base::trim(text.substr(std::min(end + 1, text.size())));
  }
  return Value(std::move(points));
}

}  // namespace braid::tabular
