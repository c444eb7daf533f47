// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/measures.h"

#include <array>
#include <cmath>
#include <numeric>

namespace braid::functions {
namespace {

/// Separate sums let the compiler use vector instructions, and still fix the order of additions.
template <class Term>
double sum_of_terms(std::span<const double> left, std::span<const double> right, const Term& term) {
  std::array<double, 8> sums = {};
  std::size_t i = 0;
  for (; i + sums.size() <= left.size(); i += sums.size()) {
    for (std::size_t lane = 0; lane < sums.size(); ++lane)
      sums[lane] += term(left[i + lane], right[i + lane]);
  }
  double total = 0;
  for (; i < left.size(); ++i) total += term(left[i], right[i]);
  return std::accumulate(sums.begin(), sums.end(), total);
}

}  // namespace

double dot(std::span<const double> left, std::span<const double> right) {
  return sum_of_terms(left, right, [](double x, double y) { return x * y; });
}

double euclidean_distance(std::span<const double> left, std::span<const double> right) {
  return std::sqrt(sum_of_terms(left, right, [](double x, double y) { return (x - y) * (x - y); }));
}

void center(std::span<double> numbers) {
  // The mean of equal numbers can differ from them by a rounding error.
  const bool is_constant =
      std::ranges::adjacent_find(numbers, std::not_equal_to{}) == numbers.end();
  const double mean =
      std::accumulate(numbers.begin(), numbers.end(), 0.0) / static_cast<double>(numbers.size());
  for (double& number : numbers) number = is_constant ? 0 : number - mean;
}

void normalize(std::span<double> numbers) {
  const double length = std::sqrt(dot(numbers, numbers));
  for (double& number : numbers) number /= length == 0 ? 1 : length;
}

}  // namespace braid::functions
