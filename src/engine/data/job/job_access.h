// SPDX-License-Identifier: Apache-2.0
// Finds a job, its branch and its pinned commit.
// Threads: any.
#pragma once

#include <memory>

#include "braid/job.h"
#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"
#include "txn/domain/job/job_domain.h"

namespace braid::engine {

commit::DomainView job_view(const manifest::Root& root);
Result<domain::JobRecord> current_job(GraphCore& core, job::JobId id);
Result<domain::JobRecord> current_job_or_stub(GraphCore& core, job::JobId id);
/// The head of the job's branch. `not_found` if it was deleted, even if its name is in use again.
Result<std::shared_ptr<const SnapshotCore>> job_target(GraphCore& core,
                                                       const domain::JobRecord& record);
/// Errors: those of job_target(); `history_reclaimed`.
Result<std::shared_ptr<const SnapshotCore>> job_input(GraphCore& core,
                                                      const domain::JobRecord& record,
                                                      const CallerPointer& caller = nullptr);

/// Authorises reading the job, or changing it through a gateway method, and reading its branch.
Result<GraphCore*> core_for_job(const Graph& graph, job::JobId id, std::string_view method = {});
/// Also authorises changing its branch.
Result<GraphCore*> core_for_job_results(const Graph& graph, job::JobId id, std::string_view method);
/// Requires: the first operation of the receipt is one of the job domain.
Result<job::Outcome> job_outcome(Receipt receipt);
/// The actor, purpose and fence of a request, for a step that it takes on its way.
WriteOptions job_step_options(const WriteOptions& options);

}  // namespace braid::engine
