// SPDX-License-Identifier: Apache-2.0
#include "storage/search/distance.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <limits>

namespace braid::search {
namespace {

using schema::Metric;

constexpr std::size_t kLanes = 8;
using Lanes = float __attribute__((vector_size(kLanes * sizeof(float))));

using WideLanes = double __attribute__((vector_size(sizeof(Lanes))));
using HalfLanes = float __attribute__((vector_size(sizeof(Lanes) / 2)));
constexpr std::size_t kWideLanes = kLanes / 2;

template <Metric kMetric, class Numbers = Lanes>
struct LaneSums {
  Numbers product = {};
  Numbers left_squares = {};
  Numbers right_squares = {};

  [[gnu::always_inline]] void add(Numbers& x, Numbers& y) {
    if constexpr (kMetric == Metric::l2) y = x -= y;
    product += x * y;
    if constexpr (kMetric == Metric::cosine) {
      left_squares += x * x;
      right_squares += y * y;
    }
  }
  [[gnu::always_inline]] void add(const float* left, const float* right, std::size_t count) {
    Lanes x = {};
    Lanes y = {};
    std::memcpy(&x, left, count * sizeof(float));
    std::memcpy(&y, right, count * sizeof(float));
    add(x, y);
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

using columnar::FloatSpan;

template <FloatSpan::Layout kLayout>
[[gnu::always_inline]] inline void load_rounded(const FloatSpan& numbers, std::size_t first,
                                                std::size_t count, WideLanes& out) {
  const char* const bytes = numbers.bytes().data() + (first * static_cast<std::size_t>(kLayout));
  HalfLanes singles = {};
  if constexpr (kLayout == FloatSpan::Layout::kSingles) {
    std::memcpy(&singles, bytes, count * sizeof(float));
  } else {
    out = WideLanes{};
    for (std::size_t i = 0; i < count; ++i)
      out[i] = numbers.at(FloatSpan::Fixed<kLayout>(), first + i);
    singles = __builtin_convertvector(out, HalfLanes);
  }
  out = __builtin_convertvector(singles, WideLanes);
}

/// Requires: `right` has the layout kSingles.
template <Metric kMetric, FloatSpan::Layout kLayout>
[[gnu::always_inline]] inline WideSums measure_wide(FloatSpan left, FloatSpan right) {
  std::array<LaneSums<kMetric, WideLanes>, 2> sums;
  const auto add = [&](std::size_t half, std::size_t first, std::size_t count)
                       __attribute__((always_inline)) {
                         WideLanes x;
                         WideLanes y;
                         load_rounded<kLayout>(left, first, count, x);
                         load_rounded<FloatSpan::Layout::kSingles>(right, first, count, y);
                         sums[half].add(x, y);
                       };
  const std::size_t size = right.size();
  std::size_t i = 0;
  for (; i + kLanes <= size; i += kLanes) {
    add(0, i, kWideLanes);
    add(1, i + kWideLanes, kWideLanes);
  }
  for (; i < size; i += kWideLanes) add(0, i, std::min(kWideLanes, size - i));
  WideSums out;
  for (std::size_t lane = 0; lane < kWideLanes; ++lane) {
    out.product += sums[0].product[lane] + sums[1].product[lane];
    out.left_squares += sums[0].left_squares[lane] + sums[1].left_squares[lane];
    out.right_squares += sums[0].right_squares[lane] + sums[1].right_squares[lane];
  }
  return out;
}

#ifdef __x86_64__
template <Metric kMetric, FloatSpan::Layout kLayout>
[[gnu::target("avx2")]] WideSums measure_wide_avx2(FloatSpan left, FloatSpan right) {
  return measure_wide<kMetric, kLayout>(left, right);
}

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

template <Metric kMetric>
WideSums fastest_wide_sums(const FloatSpan& left, const FloatSpan& right) {
  return left.with_layout([&]<FloatSpan::Layout kLayout>(FloatSpan::Fixed<kLayout> /*layout*/) {
#ifdef __x86_64__
    if (__builtin_cpu_supports("avx2")) return measure_wide_avx2<kMetric, kLayout>(left, right);
#endif
    return measure_wide<kMetric, kLayout>(left, right);
  });
}

}  // namespace

WideSums wide_sums(Metric metric, const FloatSpan& left, const FloatSpan& right) {
  if (right.layout() != FloatSpan::Layout::kSingles) {
    const Value::Vector singles = right.singles();
    return wide_sums(metric, left, FloatSpan(std::span(singles)));
  }
  return metric == Metric::cosine ? fastest_wide_sums<Metric::cosine>(left, right)
                                  : fastest_wide_sums<Metric::l2>(left, right);
}

Distance::Distance(Metric metric, std::size_t size)
    : kernel(fastest_kernel<Metric::l2>()), dimensions(size) {
  if (metric == Metric::cosine) kernel = fastest_kernel<Metric::cosine>();
  if (metric == Metric::dot) kernel = fastest_kernel<Metric::dot>();
}

}  // namespace braid::search
