// SPDX-License-Identifier: Apache-2.0
// The summary of many numbers that the mode `stats` reports.
// Layer: gds. Threads: pure functions.
#pragma once

#include <vector>

#include "braid/value.h"

namespace braid::gds {

/// `min`, `max`, `mean`, `stdDev` and the percentiles from `p1` to `p100`. A percentile is the
/// least value that so many of the numbers do not exceed. Without numbers, all are 0.
Value::Object distribution_of(std::vector<double> numbers, bool are_integers);

}  // namespace braid::gds
