// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/work/worker_steps.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "braid/review.h"
#include "engine/data/work_branch.h"
#include "engine/operations/common_fields.h"

namespace braid::ops::work_group {
namespace {

// The error alone does not tell: a worker that only proposes is denied the merge, and a pending
// manual merge is reported before the protection.
bool needs_request(const Graph& graph, const std::string& target, const Error& refusal) {
  if (refusal.code() != ErrorCode::denied && refusal.kind() != ErrorKind::kConflict) return false;
  const auto protections = review::protections(graph);
  return protections && std::ranges::count(*protections, target, &review::Protection::branch) > 0;
}

}  // namespace

void fail_attempt(Attempt& attempt, std::string_view reason) {
  attempt.is_deferred = false;
  attempt.finish.outcome = work::Finish::Outcome::kRetry;
  attempt.finish.reason = reason;
}

WorkerSteps::WorkerSteps(const Call& call)
    : call_(call), options_(worker_options(call.arguments())), write_(options_.write) {
  write_.branch = kBranch.default_value;
}

Status WorkerSteps::commit(Graph& graph, WorkerState& state) const {
  work::Queues queues(graph, options_.tenant);
  state.report.reset();
  state.answer = false;
  if (state.attempt) {
    BRAID_ASSIGN(state.report, end_attempt(graph, *state.attempt));
  }
  state.attempt.reset();
  if (!std::exchange(state.is_stopping, false)) {
    // A wrong name must not cost an attempt.
    if (const auto start = graph.read(options_.write.branch); !start && matters(start.error()))
      return start.error();
    BRAID_TRY(begin_attempt(graph, queues, state));
  }
  if (const Status removed = queues.remove_dead_branches(write_.actor);
      !removed && matters(removed.error()))
    call_.note("postponed",
               "the branch of an earlier attempt was not deleted: " + to_string(removed.error()));
  return Unit{};
}

Status WorkerSteps::begin_attempt(const Graph& graph, work::Queues& queues,
                                  WorkerState& state) const {
  Attempt next{.branch = options_.write.branch};
  BRAID_ASSIGN(next.claim, queues.claim(options_.claim, write_));
  // An attempt starts after the merges of those before it, also of those that a crash has left.
  if (options_.uses_branches) BRAID_TRY(review::advance_queue(graph));
  if (next.claim.outcome != work::Claim::Outcome::kClaimed) {
    BRAID_ASSIGN(const work::Backlog backlog, queues.poll(options_.claim));
    state.answer = options_.drains && backlog.unfinished == 0;
    return Unit{};
  }
  if (options_.uses_branches) {
    BRAID_ASSIGN(next.branch,
                 queues.create_branch(next.claim.ticket, {options_.write.branch, write_.actor}));
  }
  state.attempt = std::move(next);
  return Unit{};
}

Result<Receipt> WorkerSteps::commit_end(Graph& graph, Attempt& attempt) const {
  work::Queues queues(graph, options_.tenant);
  const work::Ticket& ticket = attempt.claim.ticket;
  if (attempt.is_deferred) return queues.defer(ticket, 0, "worker_stopped", write_);
  if (options_.uses_branches && attempt.finish.outcome == work::Finish::Outcome::kSucceeded) {
    MergeOptions merge{options_.write};
    merge.delete_source = true;
    merge.is_repeatable = true;
    Result<Receipt> merged = queues.finish_with_merge(ticket, attempt.branch, {}, merge);
    if (!merged && needs_request(graph, merge.branch, merged.error()))
      merged = work::finish_with_request(graph, options_.tenant, ticket, options_.write);
    if (merged) return merged;
    // The work was right when it began, so it does not use up an attempt.
    const std::string* const reason = merged.error().detail("reason");
    if (reason != nullptr && *reason == "touched") return queues.defer(ticket, 0, *reason, write_);
    fail_attempt(attempt, name_of(merged.error().code()));
    // This fails too if the cause was a lost lease.
    BRAID_ASSIGN(Receipt retried, queues.finish(ticket, attempt.finish, write_));
    call_.note("postponed",
               fmt::format("{} was not merged: {}", attempt.branch, to_string(merged.error())));
    return retried;
  }
  return queues.finish(ticket, attempt.finish, write_);
}

Result<work::Item> WorkerSteps::end_attempt(Graph& graph, Attempt& attempt) const {
  const Result<Receipt> ended = commit_end(graph, attempt);
  if (!ended && ended.error().code() != ErrorCode::stale_fence) return ended.error();
  BRAID_ASSIGN(work::Item item, work::Queues(graph, options_.tenant).show(attempt.claim.ticket.id));
  // A command that finished or deferred the item itself has released the lease, not lost it.
  if (item.epoch != attempt.claim.ticket.epoch || item.lease_until_ms != 0)
    item.reason = "lease_lost";
  item.attempt = attempt.claim.attempt;
  return item;
}

Result<bool> WorkerSteps::renew(Graph& graph, const Attempt& attempt) const {
  const Result<Receipt> renewed = work::Queues(graph, options_.tenant)
                                      .renew(attempt.claim.ticket, options_.claim.lease_ms, write_);
  if (!renewed && renewed.error().code() != ErrorCode::stale_fence) return renewed.error();
  return renewed.ok();
}

Result<bool> WorkerSteps::needs_writer(const Graph& graph) const {
  // Only a writer can make the last commit of a killed process visible.
  const Result<bool> awaits = graph.awaits_recovery();
  if (!awaits && matters(awaits.error())) return awaits.error();
  const bool is_behind = awaits && *awaits;
  BRAID_ASSIGN(const work::Backlog backlog,
               work::Queues(graph, options_.tenant).poll(options_.claim));
  return is_behind || backlog.should_claim || (options_.drains && backlog.unfinished == 0);
}

}  // namespace braid::ops::work_group
