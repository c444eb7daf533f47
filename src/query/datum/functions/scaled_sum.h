// SPDX-License-Identifier: Apache-2.0
// A sum of floats that overflows is continued at a smaller scale, because the final sum and the
// mean may fit although a partial sum does not.
// Layer: datum. Threads: pure functions.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>

namespace braid::functions {

/// Leaves room for as many values as can be counted.
inline constexpr double kOverflowScale = 0x1p-64;

/// `total`: `scale` times the sum. The mean of finite values is finite, however the sum was
/// rounded.
inline double mean_of(double total, double scale, std::int64_t count) {
  constexpr double kLargest = std::numeric_limits<double>::max();
  const double mean = total / static_cast<double>(count) / scale;
  return std::isfinite(total) ? std::clamp(mean, -kLargest, kLargest) : mean;
}

}  // namespace braid::functions
