// SPDX-License-Identifier: Apache-2.0
// The cost of a merge against the size of the graph, and against committing the same changes.
#pragma once

#include <cstdint>
#include <string>

#include "braid/result.h"

namespace braid::bench {

struct MergeBenchOptions {
  /// Must not exist.
  std::string directory;
  /// Of the smaller graph, at least 4,000; the larger has `scale` times as many. The large merges
  /// have ten times as many.
  std::uint64_t rows = 100'000;
  std::uint64_t scale = 100;
  std::uint64_t repetitions = 11;
};

/// Call it before the process has started threads: it forks.
Status bench_merge(const MergeBenchOptions& options);

}  // namespace braid::bench
