// SPDX-License-Identifier: Apache-2.0
// The rate at which one consumer claims and acknowledges events, against reading the bare log.
#pragma once

#include <cstdint>
#include <string>

#include "braid/result.h"

namespace braid::bench {

struct OutboxBenchOptions {
  /// Must not exist.
  std::string directory;
  /// Single-row commits in the shorter history; the longer has `scale` times as many.
  std::uint64_t rows = 20'000;
  std::uint64_t scale = 10;
  std::uint64_t repetitions = 5;
};

Status bench_outbox(const OutboxBenchOptions& options);

}  // namespace braid::bench
