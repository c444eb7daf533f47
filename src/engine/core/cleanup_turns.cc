// SPDX-License-Identifier: Apache-2.0
#include "engine/core/cleanup_turns.h"

#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/maintenance.h"

namespace braid::engine {

Status CleanupTurns::take_turn(Graph& graph, const CleanupOptions& options) {
  constexpr std::int64_t kLookNs = 20'000'000;
  bool has_yielded = false;
  const Permit permit(graph);
  const auto clean = [&](GraphCore& core) {
    std::int64_t next_look_ns = core.env().clock.steady_ns() + turn_ns_;
    return run_cleanup(core, *permit.options(options), [&] {
      const std::int64_t now_ns = core.env().clock.steady_ns();
      if (has_yielded || now_ns < next_look_ns) return has_yielded;
      next_look_ns = now_ns + kLookNs;
      has_yielded = core.has_waiting_writer();
      return has_yielded;
    });
  };
  BRAID_ASSIGN(
      const CleanupReport turn,
      permit.run({need::action({.action = Action::kReclaim, .method = "cleanup"})}, clean));
  report_.tables_cleaned += turn.tables_cleaned;
  report_.entries_erased += turn.entries_erased;
  report_.files_removed += turn.files_removed;
  report_.bytes_removed += turn.bytes_removed;
  report_.records_truncated += turn.records_truncated;
  report_.kept_for_reader = turn.kept_for_reader;
  report_.held_by = turn.held_by;
  report_.lacked_space = turn.lacked_space;
  is_finished_ = !has_yielded;
  // Each turn repeats some checks and scans, so turns grow until these fit into one.
  const bool has_advanced = turn.tables_cleaned + turn.entries_erased + turn.files_removed > 0;
  turn_ns_ += has_advanced ? kFirstTurnNs : turn_ns_;
  return Unit{};
}

}  // namespace braid::engine
