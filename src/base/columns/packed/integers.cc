// SPDX-License-Identifier: Apache-2.0
#include "base/columns/packed/integers.h"

#include <algorithm>
#include <array>
#include <bit>

#include "base/util/assert.h"

namespace braid::columnar::packed {
namespace {

// A wider value that starts inside a byte cannot be read with one 64-bit load.
constexpr unsigned kUnalignedWidthMax = 56;

constexpr std::uint64_t low_bits(unsigned count) {
  return count == 64 ? UINT64_MAX : (std::uint64_t{1} << count) - 1;
}

// Includes the padding that the load of the last value needs.
constexpr std::size_t residual_bytes(std::size_t count, unsigned width) {
  return width == 0 ? 0 : (count * width + 7) / 8 + 7;
}

// The longest range of bits that is zero in all values. Ids that combine a shard or a time with a
// counter have one.
struct Gap {
  unsigned first = 0;
  unsigned bits = 0;
};

Gap gap_of(std::span<const std::uint64_t> values) {
  std::uint64_t used = 0;
  for (const std::uint64_t value : values) used |= value;
  Gap longest;
  for (unsigned at = 0; at < 64 && (used >> at) != 0;) {
    const auto zeros = static_cast<unsigned>(std::countr_zero(used >> at));
    if (zeros >= 4 && zeros > longest.bits) longest = {at, zeros};
    at += zeros + 1;
  }
  return longest;
}

struct Line {
  std::uint64_t base = 0;
  std::uint64_t step = 0;
  unsigned width = 0;
};

Line fit_line(std::span<const std::uint64_t> values, std::uint64_t step) {
  std::int64_t low = INT64_MAX;
  std::int64_t high = INT64_MIN;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto rest = static_cast<std::int64_t>(values[i] - step * i);
    low = std::min(low, rest);
    high = std::max(high, rest);
  }
  const auto base = static_cast<std::uint64_t>(low);
  const auto width = static_cast<unsigned>(std::bit_width(static_cast<std::uint64_t>(high) - base));
  return {base, step, width > kUnalignedWidthMax ? 64 : width};
}

void write_residuals(std::span<const std::uint64_t> values, Line line, base::ByteWriter& out) {
  std::array<std::uint64_t, kRunValuesMax + 2> words;
  std::size_t full = 0;
  std::uint64_t word = 0;
  unsigned filled = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const std::uint64_t residual = values[i] - line.step * i - line.base;
    word |= residual << filled;
    filled += line.width;
    if (filled < 64) continue;
    words[full++] = word;
    filled -= 64;
    word = filled == 0 ? 0 : residual >> (line.width - filled);
  }
  words[full] = word;
  words[full + 1] = 0;
  out.raw({reinterpret_cast<const char*>(words.data()), residual_bytes(values.size(), line.width)});
}

}  // namespace

void write_integers(std::span<const std::uint64_t> values, base::ByteWriter& out) {
  BRAID_ASSERT(!values.empty() && values.size() <= kRunValuesMax);
  const Gap gap = gap_of(values);
  std::array<std::uint64_t, kRunValuesMax> closed;
  if (gap.bits != 0) {
    const std::uint64_t below = low_bits(gap.first);
    for (std::size_t i = 0; i < values.size(); ++i)
      closed[i] = (values[i] & below) | ((values[i] & ~below) >> gap.bits);
    values = {closed.data(), values.size()};
  }
  Line line = fit_line(values, 0);
  if (values.back() > values.front()) {
    const std::size_t steps = values.size() - 1;
    const Line rising = fit_line(values, (values.back() - values.front() + steps / 2) / steps);
    if (rising.width < line.width) line = rising;
  }
  for (const unsigned field : {line.width, gap.first, gap.bits})
    out.u8(static_cast<std::uint8_t>(field));
  out.u64(line.base);
  out.varint(line.step);
  if (line.width != 0) write_residuals(values, line, out);
}

Integers::Integers(base::ByteReader& in, std::size_t count) : count_(count) {
  const unsigned width = in.u8();
  const Gap gap{in.u8(), in.u8()};
  const Line line{in.u64(), in.varint(), width};
  if ((width > kUnalignedWidthMax && width != 64) || gap.first + gap.bits > 63) in.fail();
  bits_ = in.raw(residual_bytes(count, width)).data();
  if (in.failed()) return;
  base_ = line.base;
  step_ = line.step;
  width_ = width;
  mask_ = low_bits(width);
  below_gap_ = low_bits(gap.first);
  gap_bits_ = gap.bits;
}

}  // namespace braid::columnar::packed
