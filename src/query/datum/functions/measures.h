// SPDX-License-Identifier: Apache-2.0
// Measures of two lists of numbers, for gds.similarity.* and the nearest neighbors of nodes.
// Layer: datum. Threads: pure functions.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>

namespace braid::functions {

// The lists of these have the same length.
double dot(std::span<const double> left, std::span<const double> right);
double euclidean_distance(std::span<const double> left, std::span<const double> right);

/// Subtracts the mean.
void center(std::span<double> numbers);
/// Scales it to the length 1, unless that is 0.
void normalize(std::span<double> numbers);

// The lists of these are sorted. A repeated number counts as often as it occurs.
template <class Number>
double common_count(std::span<const Number> left, std::span<const Number> right) {
  std::size_t count = 0;
  for (std::size_t i = 0, j = 0; i < left.size() && j < right.size();) {
    const bool is_left_next = left[i] <= right[j];
    const bool is_right_next = right[j] <= left[i];
    count += is_left_next && is_right_next ? 1U : 0U;
    i += is_left_next ? 1U : 0U;
    j += is_right_next ? 1U : 0U;
  }
  return static_cast<double>(count);
}
template <class Number>
double jaccard(std::span<const Number> left, std::span<const Number> right) {
  const double common = common_count(left, right);
  return common == 0 ? 0 : common / (static_cast<double>(left.size() + right.size()) - common);
}
template <class Number>
double overlap(std::span<const Number> left, std::span<const Number> right) {
  const double common = common_count(left, right);
  return common == 0 ? 0 : common / static_cast<double>(std::min(left.size(), right.size()));
}

}  // namespace braid::functions
