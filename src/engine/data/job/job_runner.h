// SPDX-License-Identifier: Apache-2.0
// The worker for built-in jobs, and the checks that the command line shares with it.
// Threads: any.
#pragma once

#include <functional>

#include "braid/job.h"

namespace braid::engine {

/// How the worker reaches its graph. The command line takes the writer lock anew for each write.
struct JobGraph {
  std::function<Result<Graph>()> read;
  /// Calls its argument with a writable graph. Renewals call it from another thread, but no two
  /// calls of these functions overlap.
  std::function<Status(const std::function<Status(Graph&)>&)> write;
};

/// `bad_request` for an external job.
Status check_built_in(const job::Job& found);
/// `not_found` if the job has not ended and its branch was deleted.
Status check_job_branch(const Graph& graph, job::JobId id);
/// As job::run().
Result<job::Outcome> run_job(const JobGraph& graph, job::JobId id, const job::RunOptions& options);

}  // namespace braid::engine
