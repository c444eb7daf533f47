// SPDX-License-Identifier: Apache-2.0
// Runs one cleanup in several turns, between which writers of other processes get the graph.
// Threads: one.
#pragma once

#include <cstdint>

#include "braid/graph.h"

namespace braid::engine {

class CleanupTurns {
 public:
  /// Cleans up until it is finished, or has had its time and a writer is waiting. The caller then
  /// closes the graph and opens it for the next turn.
  Status take_turn(Graph& graph, const CleanupOptions& options);
  bool is_finished() const { return is_finished_; }
  /// Of all turns together.
  const CleanupReport& report() const { return report_; }

 private:
  static constexpr std::int64_t kFirstTurnNs = 250'000'000;

  CleanupReport report_;
  std::int64_t turn_ns_ = kFirstTurnNs;
  bool is_finished_ = false;
};

}  // namespace braid::engine
