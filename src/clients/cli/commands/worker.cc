// SPDX-License-Identifier: Apache-2.0
// braid work run: claims an item, runs a command, and finishes the item. The graph is closed while
// the command runs, and an idle worker only reads it.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/env/child_process.h"
#include "base/value/fields.h"
#include "braid/storage.h"
#include "clients/cli/groups.h"
#include "clients/cli/remote/client.h"
#include "clients/cli/remote/endpoint.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "engine/operations/work/worker_steps.h"
#include "formats/json/json.h"

namespace braid::cli::worker_group {
namespace {

using ops::work_group::Attempt;
using ops::work_group::WorkerState;

constexpr Field kProgram{.name = "command",
                         .help = "The program and its arguments, after --",
                         .check = nullptr,
                         .is_required = true,
                         .repeats = true,
                         .is_positional = true};

constexpr std::uint32_t kLockSliceMs = 1'000;
constexpr std::int64_t kStopGraceMs = 5'000;
constexpr std::int64_t kWatchMs = 100;
constexpr std::uint32_t kIdleMsMin = 50;
constexpr std::uint32_t kIdleMsMax = 1'000;

class QueueWorker {
 public:
  explicit QueueWorker(Context& context)
      : context_(context), steps_(context), options_(steps_.options()) {}

  /// Returns 0 once the queue is drained, or 128 plus the number of the signal that stopped it.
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

 private:
  /// Nothing if the step is to be taken in this process. `locked` while the server is away.
  Result<std::optional<WorkerState>> send_step(const std::string& step) const {
    const Arguments& own = context_.arguments();
    const ops::Operation& remote_step =
        *ops::find_operation(ops::all_operations(), {"work", "step"});
    Arguments arguments(remote_step);
    for (const Field& option : ops::fields(ops::kJson, remote_step.fields)) {
      if (own.has(option)) arguments.set(option, own.texts(option));
    }
    arguments.is_actor_stated = own.is_actor_stated;
    arguments.set(ops::work_group::kStep, {step});
    arguments.set(ops::work_group::kWorkerState,
                  {json::to_text(state_object(WorkerState{attempt_, {}, is_stopping()}))});
    const auto output = remote::capture(arguments, context_.console());
    if (!output && has_reached_graph_ && output.error().kind() == ErrorKind::kUnavailable &&
        context_.console().pause(kIdleMsMax / 4))
      return Error(ErrorCode::locked, output.error().message());
    BRAID_ASSIGN(const std::optional<std::string> json, output);
    if (!json) return std::optional<WorkerState>();
    BRAID_ASSIGN(WorkerState state, ops::work_group::parse_worker_state(*json));
    return std::optional(std::move(state));
  }

  bool is_stopping() const { return env::StopRequests::received() != 0 || !failure_; }
  std::int64_t now_ms() const { return context_.console().steady_ns() / 1'000'000; }

  /// Waits only briefly, so that signals and the end of the lease are noticed.
  Result<Graph> open(bool read_only) const {
    OpenOptions how = context_.open_options();
    how.read_only = read_only;
    how.lock_wait_ms = kLockSliceMs;
    return Graph::open(ops::graph_of(context_.arguments()), how);
  }

  /// Ends the previous attempt and begins the next under one acquisition of the writer lock.
  Status commit_step() {
    std::int64_t sent_ms = now_ms();
    BRAID_ASSIGN(std::optional<WorkerState> state, send_step("commit"));
    if (!state) {
      BRAID_ASSIGN(Graph graph, open(false));
      sent_ms = now_ms();
      BRAID_TRY(steps_.commit(graph, state.emplace(WorkerState{attempt_, {}, is_stopping()})));
      BRAID_TRY(context_.close(graph));
    }
    attempt_ = state->attempt;
    if (attempt_) attempt_->renewed_ms = sent_ms;
    report_ = state->report;
    is_drained_ = state->answer;
    return Unit{};
  }

  /// Printing may block, so it happens after the lock has been released.
  Status print_report() {
    const std::optional<work::Item> item = std::exchange(report_, std::nullopt);
    if (!item) return Unit{};
    const std::string state(name_of(item->state));
    const std::string reason = item->reason.empty() ? "" : fmt::format(" ({})", item->reason);
    BRAID_TRY(context_.reply(
        columnar::make_fields({{"id", item->id},
                               {"attempt", item->attempt},
                               {"state", state},
                               {"reason", reason.empty() ? Value() : Value(item->reason)}}),
        ops::printable(fmt::format("{} attempt {}: {}{}", item->id, item->attempt, state, reason)) +
            '\n'));
    return context_.console().flush();
  }

  Status run_command(Attempt& attempt) {
    attempt.is_deferred = true;
    if (is_stopping()) return Unit{};
    const std::string graph = ops::graph_of(context_.arguments());
    BRAID_ASSIGN(const std::string path, ops::is_server_url(graph) || is_storage_url(graph)
                                             ? graph
                                             : context_.console().files().canonical(graph));
    env::ChildProcess::Options how{context_.arguments().texts(kProgram)};
    how.environment = {{"BRAID_GRAPH", path},
                       {"BRAID_WORK_BRANCH", attempt.branch},
                       {"BRAID_WORK_TENANT", options_.tenant},
                       {"BRAID_WORK_QUEUE", attempt.claim.queue},
                       {"BRAID_WORK_ID", attempt.claim.ticket.id},
                       {"BRAID_WORK_EPOCH", std::to_string(attempt.claim.ticket.epoch)},
                       {"BRAID_WORK_ATTEMPT", std::to_string(attempt.claim.attempt)},
                       {"BRAID_WORK_PAYLOAD", attempt.claim.payload}};
    how.sends_output_to_stderr = ops::wants_json(context_.arguments());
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
        if (*status != 0) fail_attempt(attempt, fmt::format("exit_status:{}", *status));
        if (options_.fatal_status == static_cast<std::uint64_t>(*status))
          attempt.finish.outcome = work::Finish::Outcome::kFailed;
        return Unit{};
      }
      if (options_.timeout_ms != 0 && now_ms() >= started_ms + options_.timeout_ms) {
        fail_attempt(attempt, "timeout");
        return Unit{};
      }
      if (now_ms() < attempt.renewed_ms + renewal_ms) continue;
      BRAID_ASSIGN(const bool is_held, renew(attempt));
      if (!is_held) {
        fail_attempt(attempt, "lease_lost");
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
    BRAID_ASSIGN(const bool is_held, steps_.renew(*graph, attempt));
    attempt.renewed_ms = opened_ms;
    BRAID_TRY(context_.close(*graph));
    return is_held;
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
    return steps_.needs_writer(graph);
  }

  Context& context_;
  const ops::work_group::WorkerSteps steps_;
  const ops::work_group::WorkerOptions& options_;
  std::optional<Attempt> attempt_;
  std::optional<work::Item> report_;
  std::int64_t command_ended_ms_ = 0;
  /// Stops the worker once it has released its item.
  Status failure_ = Unit{};
  bool is_drained_ = false;
  bool has_reached_graph_ = false;
};

Status run_worker(Context& context) {
  BRAID_ASSIGN(const int status, QueueWorker(context).run());
  context.set_exit_status(status);
  return Unit{};
}

}  // namespace

void declare(Commands& commands) {
  commands.insert(position_of(commands, "job"),
                  {.name = "work run",
                   .summary = "Run a command for each item of a queue",
                   .examples = {"braid work run shop.braid --queue mail --drain -- ./send-mail"},
                   .fields = ops::fields(ops::kGraph, kProgram, ops::work_group::worker_fields()),
                   .run = in_terminal<run_worker>});
}

}  // namespace braid::cli::worker_group
