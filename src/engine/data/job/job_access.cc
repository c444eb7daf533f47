// SPDX-License-Identifier: Apache-2.0
#include "engine/data/job/job_access.h"

#include <utility>

namespace braid::engine {

commit::DomainView job_view(const manifest::Root& root) {
  return {root.view(), job::kDomain, root.position};
}

Result<domain::JobRecord> current_job(GraphCore& core, job::JobId id) {
  BRAID_ASSIGN(const auto root, core.root());
  return domain::find_job(job_view(*root), id);
}

Result<domain::JobRecord> current_job_or_stub(GraphCore& core, job::JobId id) {
  BRAID_ASSIGN(const auto root, core.root());
  return domain::find_job_or_stub(job_view(*root), id);
}

Result<std::shared_ptr<const SnapshotCore>> job_target(GraphCore& core,
                                                       const domain::JobRecord& record) {
  BRAID_ASSIGN(const auto root, core.root());
  if (const manifest::Branch* const branch = root->branch(record.incarnation))
    return std::make_shared<const SnapshotCore>(core.shared_from_this(), root, *branch);
  return Error(ErrorCode::not_found, "the job's branch was deleted")
      .with("branch", record.branch)
      .with("remedy", "submit a new job");
}

Result<std::shared_ptr<const SnapshotCore>> job_input(GraphCore& core,
                                                      const domain::JobRecord& record,
                                                      const CallerPointer& caller) {
  BRAID_TRY(job_target(core, record));
  ReadAt at;
  at.commit = record.pinned;
  return core.snapshot(at, caller);
}

Result<GraphCore*> core_for_job(const Graph& graph, job::JobId id, std::string_view method) {
  const Permit permit(graph);
  const std::string scope = std::to_string(id.value);
  BRAID_ASSIGN(GraphCore* const core,
               permit.core({method.empty() ? need::domain_read(job::kDomain, scope)
                                           : need::domain_change(job::kDomain, scope, method)}));
  if (!permit.is_checked()) return core;
  BRAID_ASSIGN(const domain::JobRecord record, current_job_or_stub(*core, id));
  return permit.core({need::read(record.branch)});
}

Result<GraphCore*> core_for_job_results(const Graph& graph, job::JobId id,
                                        std::string_view method) {
  BRAID_ASSIGN(GraphCore* const core, core_for_job(graph, id, method));
  const Permit permit(graph);
  if (!permit.is_checked()) return core;
  BRAID_ASSIGN(const domain::JobRecord record, current_job_or_stub(*core, id));
  return permit.core({need::change(record.branch, method)});
}

Result<job::Outcome> job_outcome(Receipt receipt) {
  BRAID_ASSIGN(const job::Job stored, domain::job_from_summary(receipt.results.front().values));
  return job::Outcome{stored.id,      stored.state,   stored.token,
                      stored.written, stored.skipped, std::move(receipt)};
}

WriteOptions job_step_options(const WriteOptions& options) {
  WriteOptions step;
  step.actor = options.actor;
  step.purpose = options.purpose;
  step.fence = options.fence;
  if (options.fence) step.caller = options.caller;  // a policy may deny a first fence
  return step;
}

}  // namespace braid::engine
