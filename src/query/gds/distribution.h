// SPDX-License-Identifier: Apache-2.0
// The summary of many numbers that the mode `stats` reports.
// Layer: gds. Threads: pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "braid/value.h"

namespace braid::gds {

/// GDS reports other fields for each kind of number.
enum class Summarized : std::uint8_t {
  scores,
  degrees,       ///< as integers
  sizes,         ///< as integers, and also with the percentiles from `p1` to `p25`
  similarities,  ///< also with those percentiles, `p100` and `stdDev`
};

/// `min`, `max`, `mean` and the percentiles from `p50` to `p999`. A percentile is the least value
/// that so many of the numbers do not exceed. Without numbers, all are 0.
Value::Object distribution_of(std::vector<double> numbers, Summarized kind);

}  // namespace braid::gds
