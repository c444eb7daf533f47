// SPDX-License-Identifier: Apache-2.0
// braid job submit, run, status, list, cancel, resume, delete, claim, stream, renew, publish, fail
#include "braid/job.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "clients/cli/changes.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/json_parameters.h"
#include "clients/cli/options.h"
#include "clients/cli/served.h"
#include "clients/cli/transactions.h"
#include "clients/cli/words.h"
#include "engine/core/session.h"
#include "engine/data/job/job_runner.h"

namespace braid::cli::job_group {
namespace {

std::string check_lease(std::string_view value) {
  const auto ms = static_cast<std::uint64_t>(duration_of(value).value_or(0));
  if (ms > 0 && ms <= job::kLeaseMsMax) return {};
  return fmt::format("\"{}\" is not a duration from 1s to 7d", value);
}

constexpr Option kJob{
    .name = "JOB", .help = "The job's number", .check = check_positive_number, .is_required = true};
constexpr Option kAnyJob{
    .name = "JOB",
    .help = "The job's number (default: every built-in job that can be claimed)",
    .check = check_positive_number};
constexpr Option kAlgorithm{
    .name = "--algorithm",
    .value = "NAME",
    .help = "pagerank, wcc, scc, louvain, trianglecount, kcore, betweenness or distances",
    .excludes = "--external"};
constexpr Option kExternal{.name = "--external",
                           .value = "NAME",
                           .help = "Leave the job to the external workers that know this name",
                           .excludes = "--run"};
constexpr Option kTypes{.name = "--type",
                        .value = "TYPE",
                        .help = "A node type or label to read; repeatable (default: all)",
                        .repeats = true};
constexpr Option kEdges{.name = "--edge",
                        .value = "TYPE",
                        .help = "An edge type to read; repeatable (default: all)",
                        .repeats = true};
constexpr Option kWrite{
    .name = "--write",
    .value = "PROPERTY",
    .help = "The node property that receives the result; repeatable with --external",
    .repeats = true};
constexpr Option kOptions{.name = "--options",
                          .value = "JSON",
                          .help = "Options for the algorithm or the worker, as a JSON object"};
constexpr Option kRevision{.name = "--at",
                           .value = "REVISION",
                           .help = "The commit of the branch to read",
                           .default_value = "HEAD"};
constexpr Option kRun{.name = "--run", .help = "Also run the job, and wait until it ends"};
constexpr Option kLease{
    .name = "--lease",
    .value = "DURATION",
    .help = "The time without a renewal after which another worker may claim the job",
    .default_value = "60s",
    .check = check_lease};
constexpr Option kMemory{.name = "--memory",
                         .value = "SIZE",
                         .help = "The algorithm's memory limit (default: half of the machine's)",
                         .check = check_memory_size};
constexpr Option kRunOptions[] = {kLease, kMemory, kFence};
constexpr Option kToken{.name = "--token",
                        .value = "N",
                        .help = "The token that the claim returned",
                        .check = check_positive_number,
                        .is_required = true};
constexpr Option kReason{
    .name = "--reason", .value = "TEXT", .help = "The reason to record", .check = nullptr};
constexpr Option kState{
    .name = "--state",
    .value = "STATE",
    .help = "Only jobs that are submitted, running, publishing, succeeded, failed or cancelled",
    .choices = job::kStateNames};
constexpr Option kAfter{.name = "--after",
                        .value = "JOB",
                        .help = "List only jobs after this one",
                        .check = check_number};
constexpr Option kLimit{.name = "--limit",
                        .value = "N",
                        .help = "List at most N jobs; 0 lists all",
                        .default_value = "0",
                        .check = check_number};
constexpr Option kData{
    .name = "--data",
    .value = "FILE",
    .help = "The results, as an Arrow, Parquet, CSV or JSON table; - for standard input",
    .is_input = true};
constexpr Option kStreamType{.name = "--type",
                             .value = "TYPE",
                             .help = "The node type or label to stream",
                             .excludes = "--edge"};
constexpr Option kStreamEdge{.name = "--edge", .value = "TYPE", .help = "The edge type to stream"};
constexpr Option kCursor{.name = "--cursor",
                         .value = "CURSOR",
                         .help = "Continue after the batch that had this @cursor"};
constexpr Option kBatchRows{.name = "--batch-rows",
                            .value = "N",
                            .help = "The maximum number of rows in a batch",
                            .default_value = "65536",
                            .check = check_positive_number};
constexpr Option kBatches{.name = "--batches",
                          .value = "N",
                          .help = "Stop after N batches (default: all)",
                          .check = check_positive_number};

job::JobId id_of(const Arguments& arguments) { return {arguments.number(kJob).value_or(0)}; }
job::Lease lease_of(const Arguments& arguments) {
  return {id_of(arguments), arguments.number(kToken).value_or(0)};
}
std::uint64_t lease_ms_of(const Arguments& arguments) {
  return static_cast<std::uint64_t>(duration_of(arguments.text(kLease)).value_or(0));
}

Value or_null(const std::string& text) { return text.empty() ? Value() : Value(text); }
Value list_of(const std::vector<std::string>& names) {
  return Value::List(names.begin(), names.end());
}

Value::Object job_object(const job::Job& one) {
  return columnar::make_fields(
      {{"job", one.id.value},
       {"state", std::string(state_name(one.state))},
       {"algorithm", or_null(one.definition.algorithm)},
       {"external", or_null(one.definition.external)},
       {"types", list_of(one.definition.types)},
       {"edges", list_of(one.definition.edges)},
       {"write", list_of(one.definition.write)},
       {"options", one.definition.options},
       {"branch", one.branch},
       {"pinned", one.pinned.to_string()},
       {"token", one.token},
       {"lease_until", one.lease_until_ms == 0 ? Value() : Value(DateTime{one.lease_until_ms})},
       {"submitted", DateTime{one.submitted_ms}},
       {"updated", DateTime{one.updated_ms}},
       {"written", one.written},
       {"skipped", one.skipped},
       {"reason", or_null(one.reason)}});
}

Result<int> print_outcome(Context& context, const job::Outcome& outcome) {
  const Receipt& receipt = outcome.receipt;
  if (receipt.position == Position()) {  // the job had succeeded before this run
    Value::Object object = columnar::make_fields({{"commit", Value()}, {"replayed", true}});
    append_fields(object, receipt.results.front().values);
    BRAID_TRY(context.print_object(object));
  } else {
    BRAID_TRY(context.print_committed(
        transaction_receipt(receipt, outcome.state == job::State::kSucceeded)));
  }
  return 0;
}

Result<job::Outcome> work_on(const Context& context, job::JobId id) {
  const Arguments& arguments = context.arguments();
  job::RunOptions how{write_options_of(arguments), lease_ms_of(arguments),
                      memory_of(arguments.text(kMemory)).value_or(0)};
  if (arguments.has(kRun) && !how.key.empty()) how.key += "/run";
  const auto write = [&](const std::function<Status(Graph&)>& body) -> Status {
    BRAID_TRY(context.write_graph(body));
    auto kept = arguments.session == nullptr ? std::nullopt : arguments.session->take_writer();
    return kept ? context.close(*kept) : Status(Unit{});
  };
  return engine::run_job({[&] { return context.open_for_reading(); }, write}, id, how);
}

/// Commits one step, runs the job if --run is given, and prints the last receipt.
Result<int> commit_and_run(
    Context& context,
    const std::function<Result<job::Outcome>(Graph&, const WriteOptions&)>& step) {
  job::Outcome outcome;
  BRAID_TRY(context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(outcome, step(graph, write_options_of(context.arguments())));
    return Unit{};
  }));
  if (context.arguments().has(kRun)) {
    BRAID_TRY(context.print_bytes(""));  // Context::run() must not repeat the committed step
    const Receipt first = outcome.receipt;
    BRAID_ASSIGN(outcome, work_on(context, outcome.id));
    outcome.receipt.key = first.key;  // the one that repeats the whole command
    outcome.receipt.key_valid_until_ms = first.key_valid_until_ms;
  }
  return print_outcome(context, outcome);
}

std::string check_submit(const Arguments& arguments) {
  return arguments.has(kAlgorithm) || arguments.has(kExternal) ? ""
                                                               : "give --algorithm or --external";
}

Result<int> run_submit(Context& context) {
  const Arguments& arguments = context.arguments();
  job::Definition definition{.algorithm = arguments.text(kAlgorithm),
                             .external = arguments.text(kExternal),
                             .types = arguments.texts(kTypes),
                             .edges = arguments.texts(kEdges),
                             .write = arguments.texts(kWrite),
                             .at = arguments.text(kRevision)};
  context.set_source({"--options", arguments.text(kOptions)});
  BRAID_ASSIGN(const Parameters given, parse_parameters(arguments.text(kOptions)));
  for (const auto& [name, value] : given) append_field(definition.options, name, value);
  return commit_and_run(context, [&](Graph& graph, const WriteOptions& write) {
    return job::submit(graph, definition, write);
  });
}

Result<int> run_resume(Context& context) {
  const job::JobId id = id_of(context.arguments());
  return commit_and_run(context,
                        [&](Graph& graph, const WriteOptions& write) -> Result<job::Outcome> {
                          if (context.arguments().has(kRun)) {
                            BRAID_ASSIGN(const job::Job found, job::status(graph, id));
                            BRAID_TRY(engine::check_built_in(found));
                          }
                          return job::resume(graph, id, write);
                        });
}

Result<std::vector<job::JobId>> unfinished_built_in_jobs(const Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  std::vector<job::JobId> ids;
  for (const job::State state :
       {job::State::kSubmitted, job::State::kRunning, job::State::kPublishing}) {
    BRAID_ASSIGN(const auto jobs, job::list(graph, {.state = state}));
    for (const job::Job& one : jobs) {
      if (!one.definition.algorithm.empty()) ids.push_back(one.id);
    }
  }
  std::sort(ids.begin(), ids.end());
  return ids;
}

std::string check_run(const Arguments& arguments) {
  return arguments.has(kKey) && !arguments.has(kAnyJob) ? "--key needs a JOB" : "";
}

Result<int> run_run(Context& context) {
  if (context.arguments().has(kAnyJob)) {
    BRAID_ASSIGN(const job::Outcome outcome, work_on(context, id_of(context.arguments())));
    return print_outcome(context, outcome);
  }
  BRAID_ASSIGN(const auto ids, unfinished_built_in_jobs(context));
  Result<int> status = 0;
  for (const job::JobId id : ids) {
    const auto outcome = work_on(context, id);
    if (outcome) {
      if (!outcome->receipt.replayed) BRAID_TRY(print_outcome(context, *outcome));
    } else if (outcome.error().detail("state") != nullptr) {  // claimed or ended by another process
      context.note(fmt::format("skipped job {}: {}", id.value, outcome.error().message()));
    } else if (status) {
      status = outcome.error();
    }
  }
  return status;
}

Result<int> run_status(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const job::Job found, job::status(graph, id_of(context.arguments())));
  BRAID_TRY(context.print_object(job_object(found)));
  return 0;
}

Result<int> run_list(Context& context) {
  const Arguments& arguments = context.arguments();
  const job::ListOptions which{.state = job::state_named(arguments.text(kState)),
                               .after = {arguments.number(kAfter).value_or(0)},
                               .limit = arguments.number(kLimit).value_or(0)};
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const auto jobs, job::list(graph, which));
  QueryResult rows{{"job", "state", "algorithm", "external", "branch", "lease_until", "updated"},
                   {}};
  for (const job::Job& one : jobs) {
    const Value::Object object = job_object(one);
    std::vector<Value>& row = rows.rows.emplace_back();
    for (const std::string& name : rows.columns) row.push_back(*columnar::find_field(object, name));
  }
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

Result<int> run_cancel(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context, job::cancel_request(id_of(arguments), arguments.text(kReason)));
}

Result<int> run_delete(Context& context) {
  const job::JobId id = id_of(context.arguments());
  BRAID_TRY(context.confirm(
      fmt::format("job {} will be deleted permanently, even if it is running", id.value)));
  return commit_operation(context, job::delete_request(id));
}

Result<int> run_claim(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context, job::claim_request(id_of(arguments), lease_ms_of(arguments)));
}

Result<int> run_renew(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context, job::renew_request(lease_of(arguments), lease_ms_of(arguments)));
}

Result<int> run_fail(Context& context) {
  const Arguments& arguments = context.arguments();
  return commit_operation(context, job::fail_request(lease_of(arguments), arguments.text(kReason)));
}

std::string check_publish(const Arguments& arguments) {
  if (!arguments.has(kData)) return check_transaction_options(arguments);
  return has_mutation(arguments) ? "give the result with --data or as a mutation, not both" : "";
}

Result<int> publish_mutation(Context& context) {
  Arguments on_branch = context.arguments();
  {
    BRAID_ASSIGN(const Graph graph, context.open_for_reading());
    BRAID_ASSIGN(const job::Job found, job::status(graph, id_of(on_branch)));
    if (has_mutation(on_branch)) {
      on_branch.set(kBranch, {found.branch});
    } else if (!found.definition.write.empty()) {
      return Error(ErrorCode::bad_request, "the job's result is missing")
          .with("remedy", "give it with --data, -e or --file");
    }
  }
  Context inner(on_branch, context.console());
  BRAID_TRY(context.print_bytes(""));  // `inner` may consume standard input
  Result<int> status = commit_transaction(inner, [&](Graph& graph, Transaction& transaction) {
    transaction.operations.push_back(job::publish_request(lease_of(on_branch)));
    return engine::check_job_branch(graph, id_of(on_branch));
  });
  if (const auto& source = inner.source()) context.set_source(*source);
  return status;
}

Result<int> run_publish(Context& context) {
  const Arguments& arguments = context.arguments();
  if (!arguments.has(kData)) return publish_mutation(context);
  std::vector<job::NodeResult> results;
  {  // A worker at the other end of a pipe may be slow, and may need the lock to renew its lease.
    BRAID_ASSIGN(const Graph graph, context.open_for_reading());
    BRAID_ASSIGN(results, job::read_results(graph, id_of(arguments),
                                            context.stream_input(arguments.text(kData))));
  }
  return commit_and_run(context, [&](Graph& graph, const WriteOptions& write) {
    return job::publish(graph, lease_of(arguments), results, write);
  });
}

std::string check_stream(const Arguments& arguments) {
  return arguments.has(kStreamType) || arguments.has(kStreamEdge) ? "" : "give --type or --edge";
}

Result<int> run_stream(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_TRY(context.check_binary_output("arrow"));
  job::StreamOptions which{arguments.text(kStreamType), arguments.text(kStreamEdge),
                           arguments.text(kCursor), arguments.number(kBatchRows).value_or(0),
                           arguments.number(kBatches).value_or(0)};
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  if (context.served() != nullptr) BRAID_TRY(context.served()->seal_stream(which));
  BRAID_TRY(job::stream(graph, id_of(arguments), which, context.output_sink()));
  return 0;
}

void declare_worker_commands(Commands& commands) {
  commands.push_back({.name = "job claim",
                      .summary = "Lease a job for an external worker",
                      .examples = {"braid job claim shop.braid 1 --lease 10m"},
                      .options = options(kGraph, kJob, kLease, kWriteOptions, kTransactionOptions),
                      .check = check_transaction_options,
                      .run = run_claim});
  commands.push_back(
      {.name = "job stream",
       .summary = "Print a job's pinned rows as a resumable Arrow IPC stream",
       .examples = {"braid job stream shop.braid 1 --edge Knows --batch-rows 10000"},
       .options = options(kGraph, kJob, kStreamType, kStreamEdge, kCursor, kBatchRows, kBatches),
       .check = check_stream,
       .run = run_stream});
  commands.push_back(
      {.name = "job renew",
       .summary = "Extend the lease of a job",
       .examples = {"braid job renew shop.braid 1 --token 1 --lease 10m"},
       .options = options(kGraph, kJob, kToken, kLease, kWriteOptions, kTransactionOptions),
       .check = check_transaction_options,
       .run = run_renew});
  std::vector<Option> publish =
      options(kGraph, kJob, kToken, kData, kWriteOptions, kTransactionOptions);
  std::erase_if(publish, [](const Option& option) { return option.name == kBranch.name; });
  commands.push_back({.name = "job publish",
                      .summary = "Commit a job's result and mark the job as succeeded",
                      .examples = {"braid job publish shop.braid 1 --token 1 --data scores.arrow"},
                      .options = std::move(publish),
                      .check = check_publish,
                      .run = run_publish});
  commands.push_back(
      {.name = "job fail",
       .summary = "Mark a claimed job as failed",
       .examples = {"braid job fail shop.braid 1 --token 1 --reason diverged"},
       .options = options(kGraph, kJob, kToken, kReason, kWriteOptions, kTransactionOptions),
       .check = check_transaction_options,
       .run = run_fail});
}

}  // namespace

void declare(Commands& commands) {
  constexpr std::string_view kExample =
      "braid job submit shop.braid --algorithm pagerank --type Person --write rank --run";
  commands.push_back({.name = "job",
                      .summary = "Run analytics jobs that write their results to the graph",
                      .examples = {kExample}});
  commands.push_back(
      {.name = "job submit",
       .summary = "Create a job and pin the commit that it reads",
       .examples = {kExample, "braid job submit shop.braid --external churn --write risk"},
       .options = options(kGraph, kAlgorithm, kExternal, kTypes, kEdges, kWrite, kOptions, kBranch,
                          kRevision, kRun, kRunOptions, kWriteOptions),
       .check = check_submit,
       .run = run_submit});
  commands.push_back({.name = "job run",
                      .summary = "Run built-in jobs and publish their results",
                      .examples = {"braid job run shop.braid 1", "braid job run shop.braid"},
                      .options = options(kGraph, kAnyJob, kRunOptions, kWriteOptions),
                      .check = check_run,
                      .run = run_run});
  commands.push_back({.name = "job status",
                      .summary = "Show a job's definition and state",
                      .examples = {"braid job status shop.braid 1"},
                      .options = options(kGraph, kJob),
                      .run = run_status});
  commands.push_back({.name = "job list",
                      .summary = "List jobs, oldest first",
                      .examples = {"braid job list shop.braid --state submitted"},
                      .options = options(kGraph, kState, kAfter, kLimit, kRowOptions),
                      .run = run_list});
  commands.push_back({.name = "job cancel",
                      .summary = "End a job without a result",
                      .examples = {"braid job cancel shop.braid 1"},
                      .options = options(kGraph, kJob, kReason, kWriteOptions, kTransactionOptions),
                      .check = check_transaction_options,
                      .run = run_cancel});
  commands.push_back({.name = "job resume",
                      .summary = "Make an interrupted, failed or cancelled job claimable again",
                      .examples = {"braid job resume shop.braid 1 --run"},
                      .options = options(kGraph, kJob, kRun, kRunOptions, kWriteOptions),
                      .run = run_resume});
  commands.push_back({.name = "job delete",
                      .summary = "Delete a job; the values that it has published stay",
                      .examples = {"braid job delete shop.braid 1 --yes"},
                      .options = options(kGraph, kJob, kYes, kWriteOptions, kFence),
                      .run = run_delete});
  declare_worker_commands(commands);
}

}  // namespace braid::cli::job_group
