// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/last_commits.h"

#include "base/util/references.h"
#include "engine/admin/transfer/destination.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "storage/directory/lock_wait.h"

namespace braid::engine::transfer {
namespace {

Error lacks_last_commits(const Error& cause) {
  const bool is_stalled = cause.code() == ErrorCode::locked;
  return Error(ErrorCode::unavailable,
               is_stalled ? "the latest commits cannot be read, because their writer is stalled"
                          : "the latest commits cannot be read, because recovery has failed")
      .with("cause", to_string(cause))
      .with("remedy", is_stalled
                          ? "try again when the writer has continued or exited"
                          : "run \"<@optimize>\" as a user who can write to the graph, or read a "
                            "copy of its directory"_refs);
}

}  // namespace

Status await_last_commits(GraphCore& core) {
  OpenOptions writing;
  writing.lock_wait_ms = 0;
  writing.accept_clock = core.options().open.accept_clock;
  writing.process_name = core.options().open.process_name;
  const auto attempt = [&]() -> Status {
    BRAID_ASSIGN(const bool is_behind, core.awaits_recovery());
    if (!is_behind) return Unit{};
    BRAID_ASSIGN(const auto writer, open_idle(core.path(), writing));
    BRAID_TRY(writer->close());
    BRAID_ASSIGN(const bool is_still_behind, core.awaits_recovery());
    if (!is_still_behind) return Unit{};
    return Error(ErrorCode::locked, "another writer has not confirmed its last commits");
  };
  const Status shown =
      backend::try_for(core.env().clock, core.options().open.lock_wait_ms, attempt);
  return shown ? shown : lacks_last_commits(shown.error());
}

Status show_last_commits(const Graph& graph) {
  // The first read repeats any error, with its own remedy.
  if (const auto is_behind = graph.awaits_recovery(); !is_behind || !*is_behind) return Unit{};
  return Permit(graph).run({need::any_branch()}, await_last_commits);
}

}  // namespace braid::engine::transfer
