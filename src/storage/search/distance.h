// SPDX-License-Identifier: Apache-2.0
// Distances between vectors, with SIMD instructions. Smaller is nearer, and NaN becomes infinity.
// Layer: search. Threads: pure functions.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>

#include "base/value/float_list.h"
#include "storage/schema/search_annotations.h"

namespace braid::search {

struct Distance {
  Distance(schema::Metric metric, std::size_t size);
  float operator()(const float* left, const float* right) const {
    return kernel(left, right, right, dimensions);
  }
  /// Calls `visit(position, distance)`. Loads each vector while it computes the one before.
  template <class Visit>
  void to_each(const float* query, std::span<const float* const> vectors,
               const Visit& visit) const {
    for (std::size_t i = 0; i < vectors.size(); ++i)
      visit(i, kernel(query, vectors[i], vectors[std::min(i + 1, vectors.size() - 1)], dimensions));
  }

  float (*kernel)(const float* left, const float* right, const float* prefetched, std::size_t size);
  std::size_t dimensions;
};

/// The sums of a similarity, computed in F64 from numbers that are rounded to F32.
struct WideSums {
  /// With the metric `l2`, it is the square of the distance, and the other two are 0.
  double product = 0;
  double left_squares = 0;
  double right_squares = 0;
};
/// Requires: the metric is `cosine` or `l2`, and both sides have the same size.
WideSums wide_sums(schema::Metric metric, const columnar::FloatSpan& left,
                   const columnar::FloatSpan& right);

}  // namespace braid::search
