// SPDX-License-Identifier: Apache-2.0
// A bit-packed run of integers with random access (docs/formats/packed.md).
// Layer: columns. Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

#include "base/util/coding.h"

namespace braid::columnar::packed {

inline constexpr std::size_t kRunValuesMax = 1024;

/// Signed values are passed sign-extended. Requires: 1 to kRunValuesMax values.
void write_integers(std::span<const std::uint64_t> values, base::ByteWriter& out);

class Integers {
 public:
  Integers() = default;
  /// Points into the input. If that is malformed, `in` fails and all values are 0.
  Integers(base::ByteReader& in, std::size_t count);

  /// Requires: index < count.
  std::uint64_t operator[](std::size_t index) const {
    const std::uint64_t value = base_ + step_ * index + (width_ == 0 ? 0 : residual(index));
    return (value & below_gap_) | ((value & ~below_gap_) << gap_bits_);
  }

  /// Of the first `count` values.
  std::uint64_t sum(std::size_t count) const {
    std::uint64_t total = 0;
    if (gap_bits_ != 0) {
      for (std::size_t i = 0; i < count; ++i) total += (*this)[i];
      return total;
    }
    for (std::size_t i = 0; width_ != 0 && i < count; ++i) total += residual(i);
    return total + base_ * count + step_ * (count * (count - 1) / 2);
  }

  /// Writes all values, truncated to T.
  template <class T>
  void unpack(T* out) const {
    const Integers run = *this;  // a copy cannot alias `out`
    if (run.gap_bits_ == 0 && run.width_ != 0) {
      for (std::size_t i = 0; i < run.count_; ++i)
        out[i] = static_cast<T>(run.base_ + run.step_ * i + run.residual(i));
    } else {
      for (std::size_t i = 0; i < run.count_; ++i) out[i] = static_cast<T>(run[i]);
    }
  }

 private:
  std::uint64_t residual(std::size_t index) const {
    const std::size_t bit = index * width_;
    std::uint64_t word = 0;
    std::memcpy(&word, bits_ + bit / 8, sizeof(word));
    return (word >> (bit % 8)) & mask_;
  }

  const char* bits_ = nullptr;
  std::size_t count_ = 0;
  std::uint64_t base_ = 0;
  std::uint64_t step_ = 0;
  std::uint64_t mask_ = 0;
  std::uint64_t below_gap_ = 0;
  unsigned width_ = 0;
  unsigned gap_bits_ = 0;
};

}  // namespace braid::columnar::packed
