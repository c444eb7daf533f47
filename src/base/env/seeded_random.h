// SPDX-License-Identifier: Apache-2.0
// Random numbers that a seed determines.
//
// Invariants
//   E8  With the same seed and the same calls, SeededRandom gives the same bytes.
// Threads: any, but the order of calls from several threads is not decided by the seed.
#pragma once

#include <array>
#include <cstdint>

#include "base/env/mutex.h"
#include "base/env/random.h"

namespace braid::env {

/// xoshiro256** 1.0, seeded through splitmix64: D. Blackman, S. Vigna, "Scrambled linear
/// pseudorandom number generators", 2021, https://prng.di.unimi.it. Not for secrets.
/// Threads: a value; no sharing.
class Xoshiro256 {
 public:
  explicit Xoshiro256(std::uint64_t seed);
  /// Starts from these 256 bits, which must not all be zero.
  explicit Xoshiro256(const std::array<std::uint64_t, 4>& state) : state_(state) {}

  std::uint64_t next();
  /// Evenly from [0, bound); `bound` > 0.
  std::uint64_t below(std::uint64_t bound);
  /// True once in `times` calls on average; never if 0.
  bool one_in(std::uint64_t times) { return times != 0 && below(times) == 0; }
  void fill(void* out, std::size_t size);

 private:
  std::array<std::uint64_t, 4> state_{};
};

class SeededRandom final : public Random {
 public:
  explicit SeededRandom(std::uint64_t seed) : generator_(seed) {}
  void fill(void* out, std::size_t size) override;

 private:
  Mutex mutex_;
  Xoshiro256 generator_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::env
