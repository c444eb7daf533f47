// SPDX-License-Identifier: Apache-2.0
// The cost of indexed queries against the size of the table.
#pragma once

#include <cstdint>
#include <string>

#include "braid/result.h"

namespace braid::bench {

struct IndexBenchOptions {
  /// Must not exist.
  std::string directory;
  /// Of the smaller graph, at least 4,000; the larger has `scale` times as many.
  std::uint64_t rows = 100'000;
  std::uint64_t scale = 100;
  /// Each opens the graph, then runs 200 different lookups twice.
  std::uint64_t repetitions = 11;
};

Status bench_index(const IndexBenchOptions& options);

}  // namespace braid::bench
