// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/work/worker.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/env/child_process.h"
#include "base/value/fields.h"
#include "braid/storage.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/remote/client.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/json_values.h"
#include "clients/cli/served.h"
#include "clients/cli/text.h"
#include "clients/cli/work/worker_state.h"

namespace braid::cli::work_group {
namespace {

constexpr std::uint32_t kLockSliceMs = 1'000;
constexpr std::int64_t kStopGraceMs = 5'000;
constexpr std::int64_t kWatchMs = 100;
constexpr std::uint32_t kIdleMsMin = 50;
constexpr std::uint32_t kIdleMsMax = 1'000;

constexpr std::string_view kSteps[] = {"commit", "renew", "poll"};
constexpr Option kStep{
    .name = "STEP", .help = "What to do", .choices = kSteps, .is_required = true};
constexpr Option kWorkerState{.name = "--state",
                              .value = "JSON",
                              .help = "The result of the previous step",
                              .default_value = "{}"};

class QueueWorker {
 public:
  QueueWorker(Context& context, const WorkerOptions& options)
      : context_(context), options_(options), write_(options.write) {
    write_.branch = kBranch.default_value;
  }

  Result<int> run() {
    const env::StopRequests stop_requests;
    while (!is_drained_ && (attempt_ || !is_stopping())) {
      const Status committed = commit_step();
      if (!committed && committed.error().code() != ErrorCode::locked) return committed.error();
      if (!committed) {
        if (is_stopping() && now_ms() >= command_ended_ms_ + kStopGraceMs) break;
        continue;
      }
      has_reached_graph_ = true;
      if (Status printed = print_report(); !printed) failure_ = std::move(printed);
      if (attempt_) {
        if (Status ran = run_command(*attempt_); !ran) failure_ = std::move(ran);
        command_ended_ms_ = now_ms();
      } else if (!is_drained_) {
        BRAID_TRY(wait_for_work());
      }
    }
    if (!failure_) return failure_.error();
    return is_drained_ ? 0 : 128 + env::StopRequests::received();
  }

  /// In a server: takes one step for a client, and prints the new state.
  Result<int> serve_step() {
    const std::string step = context_.arguments().text(kStep);
    BRAID_ASSIGN(WorkerState state, parse_worker_state(context_.arguments().text(kWorkerState)));
    attempt_ = state.attempt;
    is_client_stopping_ = state.is_stopping;
    if (step == "commit") {
      BRAID_TRY(commit_step());
      state = {attempt_, report_, false, is_drained_};
    } else {
      Attempt held = attempt_.value_or(Attempt());
      BRAID_ASSIGN(state.answer, step == "renew" ? renew(held) : needs_writer());
    }
    BRAID_TRY(context_.print_bytes(json_of(state)));
    return 0;
  }

 private:
  /// Nothing if the step is to be taken in this process. `locked` while the server is away.
  Result<std::optional<WorkerState>> send_step(const std::string& step) const {
    if (context_.served() != nullptr) return std::optional<WorkerState>();
    const Arguments& own = context_.arguments();
    Arguments arguments(step_command());
    for (const Option& option : options(kJson, step_command().options)) {
      if (own.has(option)) arguments.set(option, own.texts(option));
    }
    arguments.is_actor_stated = own.is_actor_stated;
    arguments.set(kStep, {step});
    arguments.set(kWorkerState, {json_of({attempt_, {}, is_stopping()})});
    const auto output = remote::capture(arguments, context_.console());
    if (!output && has_reached_graph_ && output.error().kind() == ErrorKind::kUnavailable &&
        context_.console().pause(kIdleMsMax / 4))
      return Error(ErrorCode::locked, output.error().message());
    BRAID_ASSIGN(const std::optional<std::string> json, output);
    if (!json) return std::optional<WorkerState>();
    BRAID_ASSIGN(WorkerState state, parse_worker_state(*json));
    return std::optional(std::move(state));
  }

  bool is_stopping() const {
    if (context_.served() != nullptr) return is_client_stopping_;
    return env::StopRequests::received() != 0 || !failure_;
  }
  /// A worker without branches needs no permission on any.
  bool matters(const Error& of_branch) const {
    return options_.uses_branches || of_branch.code() != ErrorCode::denied;
  }
  std::int64_t now_ms() const { return context_.console().steady_ns() / 1'000'000; }

  /// Waits only briefly, so that signals and the end of the lease are noticed.
  Result<Graph> open(bool read_only) const {
    if (context_.served() != nullptr) return context_.served()->graph();
    OpenOptions how = context_.open_options();
    how.read_only = read_only;
    how.lock_wait_ms = kLockSliceMs;
    return Graph::open(graph_of(context_.arguments()), how);
  }

  /// Ends the previous attempt and begins the next under one acquisition of the writer lock.
  Status commit_step() {
    const std::int64_t sent_ms = now_ms();
    BRAID_ASSIGN(const std::optional<WorkerState> sent, send_step("commit"));
    if (sent) {
      attempt_ = sent->attempt;
      if (attempt_) attempt_->renewed_ms = sent_ms;
      report_ = sent->report;
      is_drained_ = sent->answer;
      return Unit{};
    }
    BRAID_ASSIGN(Graph graph, open(false));
    work::Queues queues(graph, options_.tenant);
    if (attempt_) BRAID_TRY(end_attempt(queues, *attempt_));
    attempt_.reset();
    if (!is_stopping()) {
      // A wrong name must not cost an attempt.
      if (const auto start = graph.read(options_.write.branch); !start && matters(start.error()))
        return start.error();
      BRAID_TRY(begin_attempt(queues));
    }
    if (const Status removed = queues.remove_dead_branches(write_.actor);
        !removed && matters(removed.error())) {
      context_.note("the branch of an earlier attempt was not deleted: " +
                    to_string(removed.error()));
    }
    return context_.close(graph);
  }

  Status begin_attempt(work::Queues& queues) {
    Attempt next{.branch = options_.write.branch, .renewed_ms = now_ms()};
    BRAID_ASSIGN(next.claim, queues.claim(options_.claim, write_));
    if (next.claim.outcome != work::Claim::Outcome::kClaimed) {
      BRAID_ASSIGN(const work::Backlog backlog, queues.poll(options_.claim));
      is_drained_ = options_.drains && backlog.unfinished == 0;
      return Unit{};
    }
    if (options_.uses_branches) {
      BRAID_ASSIGN(next.branch,
                   queues.create_branch(next.claim.ticket, {options_.write.branch, write_.actor}));
    }
    attempt_ = std::move(next);
    return Unit{};
  }

  Result<Receipt> commit_end(work::Queues& queues, Attempt& attempt) {
    const work::Ticket& ticket = attempt.claim.ticket;
    if (attempt.is_deferred) return queues.defer(ticket, 0, "worker_stopped", write_);
    if (options_.uses_branches && attempt.finish.outcome == work::Finish::Outcome::kSucceeded) {
      MergeOptions merge{options_.write};
      merge.delete_source = true;
      Result<Receipt> merged = queues.finish_with_merge(ticket, attempt.branch, {}, merge);
      if (merged) return merged;
      fail(attempt, name_of(merged.error().code()));
      // This fails too if the cause was a lost lease.
      BRAID_ASSIGN(Receipt retried, queues.finish(ticket, attempt.finish, write_));
      context_.note(
          fmt::format("{} was not merged: {}", attempt.branch, to_string(merged.error())));
      return retried;
    }
    return queues.finish(ticket, attempt.finish, write_);
  }

  Status end_attempt(work::Queues& queues, Attempt& attempt) {
    const Result<Receipt> ended = commit_end(queues, attempt);
    if (!ended && ended.error().code() != ErrorCode::stale_fence) return ended.error();
    BRAID_ASSIGN(work::Item item, queues.show(attempt.claim.ticket.id));
    // A command that finished or deferred the item itself has released the lease, not lost it.
    if (item.epoch != attempt.claim.ticket.epoch || item.lease_until_ms != 0)
      item.reason = "lease_lost";
    item.attempt = attempt.claim.attempt;
    report_ = std::move(item);
    return Unit{};
  }

  /// Printing may block, so it happens after the lock has been released.
  Status print_report() {
    const std::optional<work::Item> item = std::exchange(report_, std::nullopt);
    if (!item) return Unit{};
    const std::string state(name_of(item->state));
    const std::string reason = item->reason.empty() ? "" : fmt::format(" ({})", item->reason);
    BRAID_TRY(context_.print_either(
        columnar::make_fields({{"id", item->id},
                               {"attempt", item->attempt},
                               {"state", state},
                               {"reason", reason.empty() ? Value() : Value(item->reason)}}),
        printable(fmt::format("{} attempt {}: {}{}", item->id, item->attempt, state, reason)) +
            '\n'));
    return context_.console().flush();
  }

  static void fail(Attempt& attempt, std::string_view reason) {
    attempt.is_deferred = false;
    attempt.finish.outcome = work::Finish::Outcome::kRetry;
    attempt.finish.reason = reason;
  }

  Status run_command(Attempt& attempt) {
    attempt.is_deferred = true;
    if (is_stopping()) return Unit{};
    const std::string graph = graph_of(context_.arguments());
    BRAID_ASSIGN(const std::string path, remote::is_url(graph) || is_storage_url(graph)
                                             ? graph
                                             : context_.console().files().canonical(graph));
    env::ChildProcess::Options how{options_.command};
    how.environment = {{"BRAID_GRAPH", path},
                       {"BRAID_WORK_BRANCH", attempt.branch},
                       {"BRAID_WORK_TENANT", options_.tenant},
                       {"BRAID_WORK_QUEUE", attempt.claim.queue},
                       {"BRAID_WORK_ID", attempt.claim.ticket.id},
                       {"BRAID_WORK_EPOCH", std::to_string(attempt.claim.ticket.epoch)},
                       {"BRAID_WORK_ATTEMPT", std::to_string(attempt.claim.attempt)},
                       {"BRAID_WORK_PAYLOAD", attempt.claim.payload}};
    how.sends_output_to_stderr = prints_json(context_.arguments());
    BRAID_ASSIGN(const env::ChildProcess child, env::ChildProcess::start(std::move(how)));
    Status watched = watch(child, attempt);
    child.ask_to_stop();
    child.wait(kStopGraceMs);
    return watched;
  }

  /// Returns when the command has exited or must be stopped.
  Status watch(const env::ChildProcess& child, Attempt& attempt) {
    const std::int64_t started_ms = now_ms();
    const auto renewal_ms = static_cast<std::int64_t>(options_.claim.lease_ms / 3);
    for (;;) {
      const std::optional<int> status = child.wait(std::min(kWatchMs, renewal_ms));
      // A service manager signals the command too, so its status says nothing about the item.
      if (is_stopping()) return Unit{};
      if (status) {
        attempt.is_deferred = false;
        if (*status != 0) fail(attempt, fmt::format("exit_status:{}", *status));
        if (options_.fatal_status == static_cast<std::uint64_t>(*status))
          attempt.finish.outcome = work::Finish::Outcome::kFailed;
        return Unit{};
      }
      if (options_.timeout_ms != 0 && now_ms() >= started_ms + options_.timeout_ms) {
        fail(attempt, "timeout");
        return Unit{};
      }
      if (now_ms() < attempt.renewed_ms + renewal_ms) continue;
      BRAID_ASSIGN(const bool is_held, renew(attempt));
      if (!is_held) {
        fail(attempt, "lease_lost");
        return Unit{};
      }
    }
  }

  /// Whether the lease may still be valid.
  Result<bool> renew(Attempt& attempt) {
    const std::int64_t sent_ms = now_ms();
    const Result<std::optional<WorkerState>> sent = send_step("renew");
    if (const std::optional<WorkerState> state = sent ? *sent : std::nullopt) {
      attempt.renewed_ms = sent_ms;
      return state->answer;
    }
    Result<Graph> graph = sent ? open(false) : sent.error();
    const std::int64_t opened_ms = now_ms();
    if (!graph && graph.error().code() != ErrorCode::locked) return graph.error();
    if (!graph) return std::cmp_less(opened_ms - attempt.renewed_ms, options_.claim.lease_ms);
    const Result<Receipt> renewed =
        work::Queues(*graph, options_.tenant)
            .renew(attempt.claim.ticket, options_.claim.lease_ms, write_);
    if (!renewed && renewed.error().code() != ErrorCode::stale_fence) return renewed.error();
    attempt.renewed_ms = opened_ms;
    BRAID_TRY(context_.close(*graph));
    return renewed.ok();
  }

  Status wait_for_work() {
    for (std::uint32_t idle_ms = kIdleMsMin; !is_stopping();
         idle_ms = std::min(2 * idle_ms, kIdleMsMax)) {
      if (!context_.console().pause(idle_ms))
        return Error(ErrorCode::cancelled, "the output of the worker has been closed");
      const Result<bool> is_needed = needs_writer();
      if (!is_needed || *is_needed) break;  // the writer repeats any error that lasts
    }
    return Unit{};
  }

  Result<bool> needs_writer() const {
    BRAID_ASSIGN(const std::optional<WorkerState> sent, send_step("poll"));
    if (sent) return sent->answer;
    BRAID_ASSIGN(const Graph graph, open(true));
    // Only a writer can make the last commit of a killed process visible.
    const Result<bool> awaits = graph.awaits_recovery();
    if (!awaits && matters(awaits.error())) return awaits.error();
    const bool is_behind = awaits && *awaits;
    BRAID_ASSIGN(const work::Backlog backlog,
                 work::Queues(graph, options_.tenant).poll(options_.claim));
    return is_behind || backlog.should_claim || (options_.drains && backlog.unfinished == 0);
  }

  Context& context_;
  const WorkerOptions& options_;
  /// For the writes that address no branch.
  WriteOptions write_;
  std::optional<Attempt> attempt_;
  std::optional<work::Item> report_;
  std::int64_t command_ended_ms_ = 0;
  /// Stops the worker once it has released its item.
  Status failure_ = Unit{};
  bool is_drained_ = false;
  bool has_reached_graph_ = false;
  bool is_client_stopping_ = false;
};

}  // namespace

const Command& step_command() {
  static const Command kCommand = [] {
    Command step = *find_command(all_commands(), {"work", "run"});
    step.name = "work step";
    step.summary = "Take one step of \"braid work run\" for a client";
    std::erase_if(step.options, [](const Option& option) { return option.name == "COMMAND"; });
    step.options = options(step.options, kStep, kWorkerState);
    return step;
  }();
  return kCommand;
}

Result<int> run_worker(Context& context, const WorkerOptions& options) {
  if (context.served() != nullptr) return QueueWorker(context, options).serve_step();
  if (context.arguments().session != nullptr) {
    return Error(ErrorCode::unsupported, "a worker cannot run inside the Braid shell");
  }
  return QueueWorker(context, options).run();
}

}  // namespace braid::cli::work_group
