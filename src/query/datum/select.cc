// SPDX-License-Identifier: Apache-2.0
#include "query/datum/select.h"

#include <array>
#include <numeric>

#ifdef __x86_64__
#include <immintrin.h>
#endif

namespace braid::datum {
namespace {

/// Every comparison of integers is the test for one range, or its negation.
struct RangeTest {
  std::uint64_t low = 0;
  std::uint64_t width = 0;
  bool is_inside = true;

  RangeTest(Comparison comparison, std::int64_t constant) {
    const bool is_up_to = comparison == Comparison::less_equal || comparison == Comparison::greater;
    const bool is_from = comparison == Comparison::greater_equal || comparison == Comparison::less;
    low = static_cast<std::uint64_t>(is_up_to ? INT64_MIN : constant);
    width = static_cast<std::uint64_t>(is_from ? INT64_MAX : constant) - low;
    is_inside = comparison == Comparison::equal || comparison == Comparison::less_equal ||
                comparison == Comparison::greater_equal;
  }
  bool operator()(std::int64_t value) const {
    return (static_cast<std::uint64_t>(value) - low <= width) == is_inside;
  }
};

#ifdef __x86_64__
/// For each byte, the positions of its set bits, one in each byte of a word.
constexpr auto kBitPositions = [] {
  std::array<std::int64_t, 256> table{};
  for (std::size_t mask = 0; mask < table.size(); ++mask) {
    for (std::int64_t bit = 7; bit >= 0; --bit) {
      if (((mask >> bit) & 1U) != 0) table[mask] = table[mask] * 256 + bit;
    }
  }
  return table;
}();

// NOLINTBEGIN(portability-simd-intrinsics): the loop below it is the portable form
/// Requires: a multiple of 8 values. Returns the end of the output.
__attribute__((target("avx2,popcnt"))) std::uint32_t* select_avx2(
    std::span<const std::int64_t> values, RangeTest test, std::uint32_t* out) {
  // Flipping the sign bits turns the unsigned comparison into the signed one that AVX2 has.
  const __m256i low = _mm256_set1_epi64x(static_cast<std::int64_t>(test.low) ^ INT64_MIN);
  const __m256i width = _mm256_set1_epi64x(static_cast<std::int64_t>(test.width) ^ INT64_MIN);
  for (std::size_t row = 0; row < values.size(); row += 8) {
    unsigned mask = test.is_inside ? 0xFFU : 0U;
    for (const unsigned half : {0U, 4U}) {
      __m256i four;
      __builtin_memcpy(&four, values.data() + row + half, sizeof four);
      const __m256i outside = _mm256_cmpgt_epi64(_mm256_sub_epi64(four, low), width);
      mask ^= static_cast<unsigned>(_mm256_movemask_pd(_mm256_castsi256_pd(outside))) << half;
    }
    const __m256i rows =
        _mm256_add_epi32(_mm256_cvtepu8_epi32(_mm_cvtsi64_si128(kBitPositions[mask])),
                         _mm256_set1_epi32(static_cast<int>(row)));
    __builtin_memcpy(out, &rows, sizeof rows);
    out += __builtin_popcount(mask);
  }
  return out;
}
// NOLINTEND(portability-simd-intrinsics)
#endif

Selection select_packed(const Column& column, RangeTest test, [[maybe_unused]] bool use_simd) {
  const std::span<const std::int64_t> values = column.bits();
  Selection rows(values.size());
  std::uint32_t* out = rows.data();
  std::size_t row = 0;
#ifdef __x86_64__
  if (use_simd && __builtin_cpu_supports("avx2")) {
    row = values.size() / 8 * 8;
    out = select_avx2(values.first(row), test, out);
  }
#endif
  for (; row < values.size(); ++row) {
    *out = static_cast<std::uint32_t>(row);
    out += test(values[row]) ? 1 : 0;
  }
  rows.resize(static_cast<std::size_t>(out - rows.data()));
  if (!column.nulls().empty() && test(0)) {  // the bits of a null are 0
    std::erase_if(rows, [nulls = column.nulls()](std::uint32_t each) { return nulls[each] != 0; });
  }
  return rows;
}

}  // namespace

Selection select(Comparison comparison, const Column& values, const Datum& constant,
                 std::size_t rows, bool use_simd) {
  if (values.is_constant()) {
    Selection all(compare(comparison, values[0], constant) == true ? rows : 0);
    std::iota(all.begin(), all.end(), 0U);
    return all;
  }
  if (constant.is_packed() && !constant.is_null() && !constant.is(Type::real) &&
      constant.is(values.packed_type())) {
    return select_packed(values, {comparison, constant.bits()}, use_simd);
  }
  return select_packed(compare(comparison, values, Column::constant(constant), rows),
                       {Comparison::not_equal, 0}, use_simd);
}

}  // namespace braid::datum
