// SPDX-License-Identifier: Apache-2.0
#include "engine/data/job/job_runner.h"

#include <string>
#include <utility>

#include "base/util/references.h"
#include "base/util/utf8.h"
#include "engine/core/access/permit.h"
#include "engine/core/guarded.h"
#include "engine/data/job/job_access.h"
#include "engine/data/job/job_definition.h"

namespace braid::engine {
namespace {

class JobRunner {
 public:
  JobRunner(const JobGraph& graph, const job::RunOptions& options)
      : graph_(graph), options_(options) {}

  Result<job::Outcome> run(job::JobId id) {
    BRAID_TRY(graph_.write([&](Graph& writer) { return claim(writer, id); }));
    if (outcome_.state == job::State::kSucceeded) return outcome_;
    for (;;) {
      const Status finished = guarded([this] { return compute_and_publish(); });
      if (finished) return outcome_;
      const Error& error = finished.error();
      const bool is_permanent =
          error.kind() != ErrorKind::kUnavailable && error.kind() != ErrorKind::kFenced;
      if (is_permanent && !record_failure(error)) continue;
      return error.detail("job") != nullptr ? error : error.with("job", id.value);
    }
  }

 private:
  static Result<Position> last_erasure(GraphCore& core) {
    BRAID_ASSIGN(const auto root, core.root());
    return root->layers->erased_at();
  }

  Status claim(Graph& writer, job::JobId id) {
    BRAID_ASSIGN(auto* const core, core_for_job_results(writer, id, "commit"));
    BRAID_ASSIGN(erased_at_, last_erasure(*core));
    BRAID_ASSIGN(record_, current_job(*core, id));
    BRAID_TRY(check_built_in(record_));
    if (record_.state == job::State::kSucceeded) {
      Receipt unchanged;
      unchanged.replayed = true;
      unchanged.results.emplace_back().values = domain::job_summary(record_);
      BRAID_ASSIGN(outcome_, job_outcome(std::move(unchanged)));
      return Unit{};
    }
    WriteOptions keyed = job_step_options(options_);
    keyed.key = options_.key;
    BRAID_ASSIGN(outcome_, job::claim(writer, id, options_.lease_ms, keyed));
    return outcome_.receipt.replayed ? renew(writer) : Status(Unit{});
  }

  Status renew(Graph& writer) const {
    BRAID_TRY(job::renew(writer, outcome_.lease(), options_.lease_ms, job_step_options(options_)));
    return Unit{};
  }

  Result<std::vector<job::NodeResult>> compute() const {
    BRAID_ASSIGN(const Graph reader, graph_.read());
    const Permit permit(reader);
    BRAID_ASSIGN(auto* const allowed, permit.core({need::read(record_.branch)}));
    GraphCore& core = *allowed;
    BRAID_ASSIGN(const auto input, job_input(core, record_, permit.caller()));
    const Cancellation cancellation;
    Status renewed = Unit{};
    bool is_due = false;
    const auto heartbeat = core.env().workers.start("job lease", [&] {
      if (std::exchange(is_due, true))
        renewed = guarded(
            [this] { return graph_.write([this](Graph& writer) { return renew(writer); }); });
      if (renewed || renewed.error().kind() != ErrorKind::kFenced)
        return env::NextStep::after_ms(static_cast<std::int64_t>(options_.lease_ms / 3) + 1);
      cancellation.cancel();
      return env::NextStep::when_woken();
    });
    heartbeat->wake();
    QueryOptions query;
    query.cancellation = cancellation;
    if (options_.memory_bytes_max != 0) query.memory_bytes_max = options_.memory_bytes_max;
    auto results = compute_job(record_.definition, Snapshot(input), std::move(query));
    heartbeat->stop();
    if (cancellation.is_cancelled()) return renewed.error();
    return results;
  }

  Status compute_and_publish() {
    BRAID_ASSIGN(const auto results, compute());
    auto unkeyed = options_;  // the claim has the key; the token makes this happen once
    unkeyed.key.clear();
    return graph_.write([&](Graph& writer) -> Status {
      const Receipt claimed = outcome_.receipt;
      BRAID_ASSIGN(outcome_, job::publish(writer, outcome_.lease(), results, unkeyed));
      outcome_.receipt.key = claimed.key;
      outcome_.receipt.key_valid_until_ms = claimed.key_valid_until_ms;
      return Unit{};
    });
  }

  /// If this fails too, the job stays claimed until its lease expires. Returns false, and records
  /// nothing, if rows were erased during the attempt: they may have caused the error, which would
  /// store their keys again.
  bool record_failure(const Error& error) {
    std::string reason = to_string(error).substr(0, job::kReasonBytesMax);
    reason.resize(base::utf8_end(reason));
    const Position before = erased_at_;
    const Status recorded = graph_.write([&](Graph& writer) -> Status {
      BRAID_ASSIGN(auto* const core, core_for_job(writer, record_.id, "commit"));
      const env::Lock no_erasure(core->pin_mutex());
      BRAID_ASSIGN(erased_at_, last_erasure(*core));
      if (erased_at_ != before) return Unit{};
      BRAID_TRY(job::fail(writer, outcome_.lease(), reason, job_step_options(options_)));
      return Unit{};
    });
    static_cast<void>(recorded.ok());
    return erased_at_ == before;
  }

  const JobGraph& graph_;
  const job::RunOptions& options_;
  domain::JobRecord record_;
  job::Outcome outcome_;
  /// The last erasure before the current attempt.
  Position erased_at_;
};

}  // namespace

Status check_job_branch(const Graph& graph, job::JobId id) {
  BRAID_ASSIGN(auto* const core, core_for_job(graph, id));
  BRAID_ASSIGN(const domain::JobRecord record, current_job(*core, id));
  if (!has_ended(record.state)) BRAID_TRY(job_target(*core, record));
  return Unit{};
}

Status check_built_in(const job::Job& found) {
  if (!found.definition.algorithm.empty()) return Unit{};
  return Error(ErrorCode::bad_request, "the job needs an external worker")
      .with("job", found.id.value)
      .with("remedy", "use \"<@job claim>\", \"stream\" and \"publish\""_refs);
}

Result<job::Outcome> run_job(const JobGraph& graph, job::JobId id, const job::RunOptions& options) {
  return guarded([&] { return JobRunner(graph, options).run(id); });
}

}  // namespace braid::engine

namespace braid::job {

Result<Outcome> run(Graph& graph, JobId id, const RunOptions& options) {
  return engine::run_job(
      {[&]() -> Result<Graph> { return graph; }, [&](const auto& body) { return body(graph); }}, id,
      options);
}

}  // namespace braid::job
