// SPDX-License-Identifier: Apache-2.0
// Reads and creates the spatial values of Cypher (docs/user/interfaces/cpp.md).
// Layer: value. Threads: any.
#pragma once

#include <cstdint>
#include <optional>

#include "braid/result.h"
#include "braid/value.h"

namespace braid {

struct PointValue {
  /// A coordinate system. Its number is its SRID.
  enum class System : std::uint16_t {
    kWgs84 = 4326,
    kWgs84WithHeight = 4979,
    kCartesian = 7203,
    kCartesian3d = 9157,
  };

  System system = System::kCartesian;
  /// In WGS 84: the longitude and latitude in degrees, and the height in metres.
  double x = 0;
  double y = 0;
  /// 0 in a system with two dimensions.
  double z = 0;

  bool is_geographic() const {
    return system == System::kWgs84 || system == System::kWgs84WithHeight;
  }
  bool has_z() const {
    return system == System::kWgs84WithHeight || system == System::kCartesian3d;
  }
  friend auto operator<=>(const PointValue&, const PointValue&) = default;
};

/// Returns nullopt for a value of another type, including a plain string.
std::optional<PointValue> as_point(const Value& value);

/// Wraps a longitude into -180 to 180. Fails with `type_error` for an unknown system, a coordinate
/// that is not finite, a latitude beyond 90 degrees, or a `z` in two dimensions.
Result<Value> make_point(const PointValue& point);

}  // namespace braid
