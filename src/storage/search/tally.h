// SPDX-License-Identifier: Apache-2.0
// How far the build of an index is, in rows.
// Layer: search. Threads: one writes it, and any may read it.
#pragma once

#include <atomic>
#include <cstdint>

namespace braid::search {

struct Tally {
  void begin(std::uint64_t rows) {
    done = 0;
    total = rows;
  }

  std::atomic<std::uint64_t> done{0};
  /// 0 is unknown.
  std::atomic<std::uint64_t> total{0};
};

}  // namespace braid::search
