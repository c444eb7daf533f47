// SPDX-License-Identifier: Apache-2.0
// Durable commits beside the limits of the machine. Threads: one caller.
#pragma once

#include <cstdint>
#include <string>

#include "braid/result.h"

namespace braid::bench {

struct CommitBenchOptions {
  /// On the disk that is to be measured; not there yet.
  std::string directory;
  /// Rounds, in each of which everything has its turn. Rounded up to a multiple of how many take
  /// turns: 2, 3 or 4.
  std::uint32_t repetitions = 48;
  /// Of a turn. Short: disks have spells and budgets, which all are to share alike.
  std::int64_t duration_ms = 200;
  /// What one of the graphs has behind it, to show that history costs nothing.
  std::uint64_t old_commits = 100'000;
  /// Not 0: only this many clients, without the limits: for profilers.
  std::uint32_t only_clients = 0;
  /// So many branches, the first ones with a client each: of `only_clients` alone.
  std::uint32_t branches = 0;
  /// With `only_clients`: a new location in S3 or PostgreSQL for the graph.
  std::string location = {};
};

/// Durable single-row commits with the full batch (state, receipt, version, fence, audit, outbox),
/// with one client and with 32, beside F and the raw group-commit log; with history, many types and
/// many branches, too. Prints a table.
Status bench_commit(const CommitBenchOptions& options);

}  // namespace braid::bench
