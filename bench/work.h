// SPDX-License-Identifier: Apache-2.0
// Work queues: durable throughput, and the cost of a claim as the backlog and the history grow.
#pragma once

#include <cstdint>
#include <string>

#include "braid/result.h"

namespace braid::bench {

struct WorkBenchOptions {
  /// Must not exist.
  std::string directory;
  /// The items of one throughput run. The long backlog has `scale` times as many; with a scale of
  /// 1, only the throughput is measured.
  std::uint64_t rows = 20'000;
  std::uint64_t scale = 50;
  std::uint64_t repetitions = 5;
};

Status bench_work(const WorkBenchOptions& options);

}  // namespace braid::bench
