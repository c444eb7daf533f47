// SPDX-License-Identifier: Apache-2.0
// The functions of job.h that read or change only the job itself.
#include <algorithm>
#include <functional>
#include <utility>

#include "base/util/assert.h"
#include "base/value/fields.h"
#include "engine/core/access/permit.h"
#include "engine/core/guarded.h"
#include "engine/data/job/job_access.h"
#include "engine/data/job/job_definition.h"
#include "txn/commit/protection.h"

namespace braid::job {
namespace {

Result<domain::JobRecord> pin_new_job(engine::GraphCore& core, domain::JobRecord record) {
  BRAID_ASSIGN(const auto target, core.snapshot(record.branch));
  if (!record.definition.write.empty()) {  // its results could not be published
    const manifest::Root& root = target->root();
    BRAID_TRY(commit::check_unprotected(root.view(), root.position, target->branch()));
  }
  ReadAt at;
  at.branch = record.branch;
  at.revision = record.definition.at.empty() ? "HEAD" : record.definition.at;
  BRAID_ASSIGN(const auto input, core.snapshot(at));
  const auto& head = input->branch().head;
  if (!head) {
    return Error(ErrorCode::bad_request, "there is no commit for the job to read")
        .with("remedy", "load data first");
  }
  record.incarnation = target->branch().incarnation;
  record.pinned = head->id;
  record.pin = input->branch().forks.front();
  // The pin only holds back cleanup. It is the job's branch that keeps the commit reachable.
  const auto contains_pin = [&](const manifest::Fork& fork) {
    return fork.branch == record.pin.branch && fork.position >= record.pin.position;
  };
  if (record.pin.branch != record.incarnation &&
      std::ranges::none_of(target->branch().forks, contains_pin)) {
    return Error(ErrorCode::bad_request, "the commit is not in the log of the job's branch")
        .with("branch", record.branch)
        .with("remedy", "create a branch from the commit, and submit the job there");
  }
  BRAID_TRY(engine::check_job_definition(record.definition, input, target->image().schema()));
  return record;
}

/// Keeps cleanup out between `pin`, which finds the commit readable, and the record that pins it.
Result<Outcome> commit_pin(engine::GraphCore& core, const DomainRequest& request,
                           const WriteOptions& options,
                           const std::function<Result<domain::JobRecord>()>& pin) {
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  const auto resolve = [&]() -> Result<std::optional<DomainRequest>> {
    BRAID_ASSIGN(const domain::JobRecord pinned, pin());
    return std::optional(domain::with_job_pin(request, pinned));
  };
  const env::Lock lock(core.pin_mutex());
  BRAID_ASSIGN(auto receipt, write::commit_resolved(*writer, request, options, resolve));
  BRAID_ASSERT(receipt.has_value());
  return engine::job_outcome(*std::move(receipt));
}

Result<Outcome> commit_step(Graph& graph, DomainRequest request, const WriteOptions& options) {
  Transaction transaction;
  transaction.operations.push_back(std::move(request));
  BRAID_ASSIGN(Receipt receipt, graph.commit(transaction, MutateOptions{options}));
  return engine::job_outcome(std::move(receipt));
}

}  // namespace

Result<Outcome> submit(Graph& graph, const Definition& definition, const WriteOptions& options) {
  namespace need = engine::need;
  const engine::Permit permit(graph);
  return permit.run(
      {need::domain_change(kDomain, domain::kJobsScope), need::change(options.branch, "commit"),
       need::read(options.branch), need::revision(definition.at, options.branch)},
      [&](engine::GraphCore& core) -> Result<Outcome> {
        WriteOptions without_branch = *permit.options(options);
        domain::JobRecord record;
        record.definition = definition;
        record.branch = std::exchange(without_branch.branch, manifest::kMainBranch);
        BRAID_TRY(columnar::check_fields(domain::job_fields(record)));
        return commit_pin(core, domain::submit_job_request(record), without_branch,
                          [&]() -> Result<domain::JobRecord> {
                            // Otherwise a worker with more rights would write on behalf of this
                            // actor.
                            BRAID_TRY(core.enter(write::Method::mutate, *permit.options(options)));
                            return pin_new_job(core, record);
                          });
      });
}

Result<Outcome> resume(Graph& graph, JobId id, const WriteOptions& options) {
  return engine::guarded([&]() -> Result<Outcome> {
    BRAID_ASSIGN(auto* const allowed, engine::core_for_job_results(graph, id, "commit"));
    engine::GraphCore& core = *allowed;
    return commit_pin(core, domain::resume_job_request(id), *engine::Permit(graph).options(options),
                      [&]() -> Result<domain::JobRecord> {
                        BRAID_ASSIGN(domain::JobRecord record, engine::current_job(core, id));
                        if (record.state == State::kSucceeded) return domain::job_has_ended(record);
                        BRAID_TRY(engine::job_input(core, record));
                        return record;
                      });
  });
}

Result<Outcome> cancel(Graph& graph, JobId id, std::string_view reason,
                       const WriteOptions& options) {
  return commit_step(graph, cancel_request(id, reason), options);
}

Result<Outcome> claim(Graph& graph, JobId id, std::uint64_t lease_ms, const WriteOptions& options) {
  return commit_step(graph, claim_request(id, lease_ms), options);
}

Result<Outcome> renew(Graph& graph, const Lease& lease, std::uint64_t lease_ms,
                      const WriteOptions& options) {
  return commit_step(graph, renew_request(lease, lease_ms), options);
}

Result<Outcome> fail(Graph& graph, const Lease& lease, std::string_view reason,
                     const WriteOptions& options) {
  return commit_step(graph, fail_request(lease, reason), options);
}

Result<Outcome> remove(Graph& graph, JobId id, const WriteOptions& options) {
  return commit_step(graph, delete_request(id), options);
}

Result<Job> status(const Graph& graph, JobId id) {
  return engine::guarded([&]() -> Result<Job> {
    BRAID_ASSIGN(auto* const core, engine::core_for_job(graph, id));
    BRAID_ASSIGN(const auto record, engine::current_job(*core, id));
    const Job& found = record;
    return found;
  });
}

Result<std::vector<Job>> list(const Graph& graph, const ListOptions& options) {
  const engine::Permit permit(graph);
  return permit.run(
      {engine::need::any_scope(kDomain)}, [&](engine::GraphCore& core) -> Result<std::vector<Job>> {
        BRAID_ASSIGN(const auto root, core.root());
        std::vector<Job> jobs;
        const auto add = [&](const Job& found) {
          if (options.state.value_or(found.state) == found.state &&
              permit.check(engine::need::domain_read(kDomain, std::to_string(found.id.value))) &&
              permit.check(engine::need::read(found.branch)))
            jobs.push_back(found);
          return options.limit == 0 || jobs.size() < options.limit;
        };
        const bool skip_ended = options.state && !has_ended(*options.state);
        BRAID_TRY(domain::scan_jobs(engine::job_view(*root), options.after, skip_ended, add));
        return jobs;
      });
}

}  // namespace braid::job
