// SPDX-License-Identifier: Apache-2.0
// The loop of `braid work run`: claim, run a command, finish. The graph is closed while the command
// runs, and an idle worker only reads it.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "braid/work.h"
#include "clients/cli/context.h"

namespace braid::cli::work_group {

struct WorkerOptions {
  std::string tenant;
  work::ClaimOptions claim;
  std::vector<std::string> command;
  /// Its branch is the one that attempts start from and merge into.
  WriteOptions write;
  bool drains = false;
  bool uses_branches = false;
  /// 0: none.
  std::int64_t timeout_ms = 0;
  std::optional<std::uint64_t> fatal_status = {};
};

/// `work step`, which exists only as a route: one access to the graph by the worker of a client. It
/// has the options of `work run`, with the worker's state in place of the program.
const Command& step_command();

/// Returns 0 once the queue is drained, or 128 plus the number of the signal that stopped it.
Result<int> run_worker(Context& context, const WorkerOptions& options);

}  // namespace braid::cli::work_group
