// SPDX-License-Identifier: Apache-2.0
// Points as text, and in documents. The canonical text is extended well-known text (EWKT), such as
// `SRID=9157;POINT Z (1 2 3.5)`. It is stored and must not change.
// Layer: value. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "braid/point.h"

namespace braid::columnar {

inline constexpr std::string_view kPointPrefix = "SRID=";

/// The checks and the longitude of make_point(). Also replaces -0 by 0.
Result<PointValue> normalized(PointValue point);
/// Requires: a normalized point.
std::string point_text(const PointValue& point);
/// Returns a normalized point. Errors: `type_error`.
Result<PointValue> parse_point(std::string_view text);

}  // namespace braid::columnar
