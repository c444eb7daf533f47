// SPDX-License-Identifier: Apache-2.0
// The disk space that the spill files of all queries in this process share, as they share $TMPDIR.
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>

namespace braid::env {

struct SpillSpace {
  std::atomic<std::uint64_t> bytes_max{UINT64_MAX};
  std::atomic<std::uint64_t> bytes_used{0};
};

inline SpillSpace& spill_space() {
  static SpillSpace space;
  return space;
}

}  // namespace braid::env
