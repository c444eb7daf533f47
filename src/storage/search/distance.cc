// SPDX-License-Identifier: Apache-2.0
#include "storage/search/distance.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>

namespace braid::search {
namespace {

using schema::Metric;

constexpr std::size_t kLanes = 8;
using Lanes = float __attribute__((vector_size(kLanes * sizeof(float))));

template <Metric kMetric>
struct LaneSums {
  Lanes product = {};
  Lanes left_squares = {};
  Lanes right_squares = {};

  [[gnu::always_inline]] void add(const float* left, const float* right, std::size_t count) {
    Lanes x = {};
    Lanes y = {};
    std::memcpy(&x, left, count * sizeof(float));
    std::memcpy(&y, right, count * sizeof(float));
    if constexpr (kMetric == Metric::l2) y = x -= y;
    product += x * y;
    if constexpr (kMetric == Metric::cosine) {
      left_squares += x * x;
      right_squares += y * y;
    }
  }
};

[[gnu::always_inline]] inline float sum_lanes(const Lanes& even, const Lanes& odd) {
  const Lanes x = even + odd;
  return ((x[0] + x[4]) + (x[1] + x[5])) + ((x[2] + x[6]) + (x[3] + x[7]));
}

// The order of the additions is fixed, so the result is the same with and without AVX2.
template <Metric kMetric>
[[gnu::always_inline]] inline float measure(const float* left, const float* right,
                                            const float* prefetched, std::size_t size) {
  LaneSums<kMetric> even;
  LaneSums<kMetric> odd;
  std::size_t i = 0;
  for (; i + 2 * kLanes <= size; i += 2 * kLanes) {
    __builtin_prefetch(prefetched + i);
    even.add(left + i, right + i, kLanes);
    odd.add(left + i + kLanes, right + i + kLanes, kLanes);
  }
  for (; i < size; i += kLanes) even.add(left + i, right + i, std::min(kLanes, size - i));
  float out = sum_lanes(even.product, odd.product);
  if constexpr (kMetric == Metric::dot) out = 0 - out;
  if constexpr (kMetric == Metric::cosine) {
    const double norms = std::sqrt(double{sum_lanes(even.left_squares, odd.left_squares)} *
                                   double{sum_lanes(even.right_squares, odd.right_squares)});
    out = norms == 0 ? 1 : static_cast<float>(std::clamp(1 - double{out} / norms, 0.0, 2.0));
  }
  return std::isnan(out) ? std::numeric_limits<float>::infinity() : out;
}

#ifdef __x86_64__
template <Metric kMetric>
[[gnu::target("avx2")]] float measure_avx2(const float* left, const float* right,
                                           const float* prefetched, std::size_t size) {
  return measure<kMetric>(left, right, prefetched, size);
}
#endif

template <Metric kMetric>
decltype(Distance::kernel) fastest_kernel() {
#ifdef __x86_64__
  if (__builtin_cpu_supports("avx2")) return measure_avx2<kMetric>;
#endif
  return measure<kMetric>;
}

}  // namespace

Distance::Distance(Metric metric, std::size_t size)
    : kernel(fastest_kernel<Metric::l2>()), dimensions(size) {
  if (metric == Metric::cosine) kernel = fastest_kernel<Metric::cosine>();
  if (metric == Metric::dot) kernel = fastest_kernel<Metric::dot>();
}

}  // namespace braid::search
