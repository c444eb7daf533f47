// SPDX-License-Identifier: Apache-2.0
// Distances between vectors, with SIMD instructions. Smaller is nearer, and NaN becomes infinity.
// Layer: search. Threads: pure functions.
#pragma once

#include <cstddef>

#include "storage/schema/search_annotations.h"

namespace braid::search {

struct Distance {
  Distance(schema::Metric metric, std::size_t size);
  float operator()(const float* left, const float* right) const {
    return kernel(left, right, dimensions);
  }

  float (*kernel)(const float*, const float*, std::size_t);
  std::size_t dimensions;
};

}  // namespace braid::search
