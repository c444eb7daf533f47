// SPDX-License-Identifier: Apache-2.0
#include "base/env/seeded_random.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "base/util/assert.h"

namespace braid::env {
namespace {

std::uint64_t splitmix64(std::uint64_t& state) {
  state += 0x9E3779B97F4A7C15U;
  std::uint64_t z = state;
  z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9U;
  z = (z ^ (z >> 27)) * 0x94D049BB133111EBU;
  return z ^ (z >> 31);
}

}  // namespace

Xoshiro256::Xoshiro256(std::uint64_t seed) {
  for (std::uint64_t& word : state_) word = splitmix64(seed);
}

// No input but the state (E8).
std::uint64_t Xoshiro256::next() {
  const std::uint64_t result = std::rotl(state_[1] * 5, 7) * 9;
  const std::uint64_t shifted = state_[1] << 17;
  state_[2] ^= state_[0];
  state_[3] ^= state_[1];
  state_[1] ^= state_[2];
  state_[0] ^= state_[3];
  state_[2] ^= shifted;
  state_[3] = std::rotl(state_[3], 45);
  return result;
}

std::uint64_t Xoshiro256::below(std::uint64_t bound) {
  BRAID_ASSERT(bound > 0);
  // Draws from the incomplete last round of `bound` would favour small numbers.
  std::uint64_t drawn = next();
  while (drawn < bound && drawn < (0 - bound) % bound) drawn = next();
  return drawn % bound;
}

void Xoshiro256::fill(void* out, std::size_t size) {
  auto* to = static_cast<char*>(out);
  while (size > 0) {
    const std::uint64_t word = next();
    const std::size_t part = std::min(size, sizeof(word));
    std::memcpy(to, &word, part);
    to += part;
    size -= part;
  }
}

void SeededRandom::fill(void* out, std::size_t size) {
  const Lock lock(mutex_);
  generator_.fill(out, size);
}

}  // namespace braid::env
