// SPDX-License-Identifier: Apache-2.0
// Operations: job submit, run, status, list, cancel, resume, delete, claim, stream, renew, publish,
// fail.
#include "braid/job.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "base/value/fields.h"
#include "engine/data/job/job_runner.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/transactions.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::ops::job_group {
namespace {

std::string check_lease(std::string_view value) {
  const auto ms = static_cast<std::uint64_t>(duration_of(value).value_or(0));
  if (ms > 0 && ms <= job::kLeaseMsMax) return {};
  return fmt::format("\"{}\" is not a duration from 1s to 7d", value);
}

constexpr Field kJob{.name = "job",
                     .type = FieldType::kInteger,
                     .help = "The job's number",
                     .check = check_positive_number,
                     .is_required = true,
                     .is_positional = true};
constexpr Field kAnyJob{
    .name = "job",
    .type = FieldType::kInteger,
    .help = "The job's number (default: every built-in job that can be claimed)",
    .check = check_positive_number,
    .is_positional = true};
constexpr Field kAlgorithm{
    .name = "algorithm",
    .placeholder = "NAME",
    .help =
        "pagerank, degree, betweenness, wcc, scc, louvain, leiden, labelpropagation, "
        "trianglecount, clustering, kcore or distances",
    .excludes = "external"};
constexpr Field kExternal{.name = "external",
                          .placeholder = "NAME",
                          .help = "Leave the job to the external workers that know this name",
                          .excludes = "run"};
constexpr Field kTypes{.name = "type",
                       .placeholder = "TYPE",
                       .help = "A node type or label to read; repeatable (default: all)",
                       .repeats = true};
constexpr Field kEdges{.name = "edge",
                       .placeholder = "TYPE",
                       .help = "An edge type to read; repeatable (default: all)",
                       .repeats = true};
constexpr Field kWrite{
    .name = "write",
    .placeholder = "PROPERTY",
    .help = "The node property that receives the result; repeatable with <external>"_refs,
    .repeats = true};
constexpr Field kOptions{.name = "options",
                         .type = FieldType::kJson,
                         .placeholder = "JSON",
                         .help = "Options for the algorithm or the worker, as a JSON object"};
constexpr Field kRevision{.name = "at",
                          .placeholder = "REVISION",
                          .help = "The commit of the branch to read",
                          .default_value = "HEAD"};
constexpr Field kRun = flag_field("run", "Also run the job, and wait until it ends");
constexpr Field kLease{
    .name = "lease",
    .placeholder = "DURATION",
    .help = "The time without a renewal after which another worker may claim the job",
    .default_value = "60s",
    .check = check_lease};
constexpr Field kMemory =
    size_field("memory", "The algorithm's memory limit (default: half of the memory budget)");
constexpr Field kRunOptions[] = {kLease, kMemory, kFence};
constexpr Field kToken =
    positive_field("token", "N", "The token that the claim returned").required();
constexpr Field kReason{
    .name = "reason", .placeholder = "TEXT", .help = "The reason to record", .check = nullptr};
constexpr Field kState{
    .name = "state",
    .placeholder = "STATE",
    .help = "Only jobs that are submitted, running, publishing, succeeded, failed or cancelled",
    .choices = job::kStateNames};
constexpr Field kAfter = number_field("after", "JOB", "List only jobs after this one");
constexpr Field kLimit = limit_field("List at most N jobs; 0 lists all");
constexpr Field kData{
    .name = "data",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help = "The results, as an Arrow, Parquet, CSV or JSON table; - for standard input"};
constexpr Field kStreamType{.name = "type",
                            .placeholder = "TYPE",
                            .help = "The node type or label to stream",
                            .excludes = "edge"};
constexpr Field kStreamEdge{
    .name = "edge", .placeholder = "TYPE", .help = "The edge type to stream"};
constexpr Field kCursor{.name = "cursor",
                        .placeholder = "CURSOR",
                        .help = "Continue after the batch that had this @cursor"};
constexpr Field kBatchRows =
    positive_field("batch_rows", "N", "The maximum number of rows in a batch")
        .with_default("65536");
constexpr Field kBatches = positive_field("batches", "N", "Stop after N batches (default: all)");

job::JobId id_of(const Arguments& arguments) { return {arguments.number(kJob).value_or(0)}; }
job::Lease lease_of(const Arguments& arguments) {
  return {id_of(arguments), arguments.number(kToken).value_or(0)};
}

Value list_of(const std::vector<std::string>& names) {
  return Value::List(names.begin(), names.end());
}

Value::Object job_object(const job::Job& one) {
  return columnar::make_fields(
      {{"job", one.id.value},
       {"state", std::string(state_name(one.state))},
       {"algorithm", text_or_null(one.definition.algorithm)},
       {"external", text_or_null(one.definition.external)},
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
       {"reason", text_or_null(one.reason)}});
}

Status reply_outcome(Call& call, const job::Outcome& outcome) {
  const Receipt& receipt = outcome.receipt;
  if (receipt.position == Position()) {  // the job had succeeded before this run
    Value::Object object = columnar::make_fields({{"commit", Value()}, {"replayed", true}});
    append_fields(object, receipt.results.front().values);
    BRAID_TRY(call.reply(object));
  } else {
    BRAID_TRY(call.reply_committed(
        transaction_receipt(call, receipt, outcome.state == job::State::kSucceeded)));
  }
  return Unit{};
}

Result<job::Outcome> work_on(const Call& call, job::JobId id) {
  const Arguments& arguments = call.arguments();
  job::RunOptions how{write_options_of(arguments), duration_ms(arguments, kLease),
                      memory_of(arguments.text(kMemory)).value_or(0)};
  if (arguments.has(kRun) && !how.key.empty()) how.key += "/run";
  const auto write = [&](const std::function<Status(Graph&)>& body) {
    return call.write_graph(body);
  };
  return engine::run_job({[&] { return call.open_for_reading(); }, write}, id, how);
}

/// Commits one step, runs the job if --run is given, and replies with the last receipt.
Status commit_and_run(
    Call& call, const std::function<Result<job::Outcome>(Graph&, const WriteOptions&)>& step) {
  job::Outcome outcome;
  BRAID_TRY(call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(outcome, step(graph, write_options_of(call.arguments())));
    return Unit{};
  }));
  if (call.arguments().has(kRun)) {
    call.set_begun();  // the committed step must not be repeated
    const Receipt first = outcome.receipt;
    BRAID_ASSIGN(outcome, work_on(call, outcome.id));
    outcome.receipt.key = first.key;  // the one that repeats the whole command
    outcome.receipt.key_valid_until_ms = first.key_valid_until_ms;
  }
  return reply_outcome(call, outcome);
}

base::MarkedText check_submit(const Arguments& arguments) {
  return arguments.has(kAlgorithm) || arguments.has(kExternal)
             ? ""
             : "give <algorithm> or <external>"_refs;
}

Status run_submit(Call& call) {
  const Arguments& arguments = call.arguments();
  job::Definition definition{.algorithm = arguments.text(kAlgorithm),
                             .external = arguments.text(kExternal),
                             .types = arguments.texts(kTypes),
                             .edges = arguments.texts(kEdges),
                             .write = arguments.texts(kWrite),
                             .at = arguments.text(kRevision)};
  call.set_source({kOptions.spelled(), arguments.text(kOptions)});
  BRAID_ASSIGN(const Parameters given, json::parse_parameters(arguments.text(kOptions)));
  for (const auto& [name, value] : given) append_field(definition.options, name, value);
  return commit_and_run(call, [&](Graph& graph, const WriteOptions& write) {
    return job::submit(graph, definition, write);
  });
}

Status run_resume(Call& call) {
  const job::JobId id = id_of(call.arguments());
  return commit_and_run(call, [&](Graph& graph, const WriteOptions& write) -> Result<job::Outcome> {
    if (call.arguments().has(kRun)) {
      BRAID_ASSIGN(const job::Job found, job::status(graph, id));
      BRAID_TRY(engine::check_built_in(found));
    }
    return job::resume(graph, id, write);
  });
}

Result<std::vector<job::JobId>> unfinished_built_in_jobs(const Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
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

base::MarkedText check_run(const Arguments& arguments) {
  return arguments.has(kKey) && !arguments.has(kAnyJob) ? "<idempotency_key> needs a JOB"_refs : "";
}

Status run_run(Call& call) {
  if (call.arguments().has(kAnyJob)) {
    BRAID_ASSIGN(const job::Outcome outcome, work_on(call, id_of(call.arguments())));
    return reply_outcome(call, outcome);
  }
  BRAID_ASSIGN(const auto ids, unfinished_built_in_jobs(call));
  Status status = Unit{};
  for (const job::JobId id : ids) {
    const auto outcome = work_on(call, id);
    if (outcome) {
      if (!outcome->receipt.replayed) BRAID_TRY(reply_outcome(call, *outcome));
    } else if (outcome.error().reason() == ErrorReason::kWrongJobState) {
      // Another process has claimed or ended it.
      call.note("postponed",
                fmt::format("skipped job {}: {}", id.value, outcome.error().message()));
    } else if (status) {
      status = outcome.error();
    }
  }
  return status;
}

Status run_status(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const job::Job found, job::status(graph, id_of(call.arguments())));
  return call.reply(job_object(found));
}

Status run_list(Call& call) {
  const Arguments& arguments = call.arguments();
  const job::ListOptions which{.state = job::state_named(arguments.text(kState)),
                               .after = {arguments.number(kAfter).value_or(0)},
                               .limit = arguments.number(kLimit).value_or(0)};
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const auto jobs, job::list(graph, which));
  QueryResult rows{{"job", "state", "algorithm", "external", "branch", "lease_until", "updated"},
                   {}};
  for (const job::Job& one : jobs) {
    const Value::Object object = job_object(one);
    std::vector<Value>& row = rows.rows.emplace_back();
    for (const std::string& name : rows.columns) row.push_back(*columnar::find_field(object, name));
  }
  return call.reply_rows(rows);
}

Status run_cancel(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call, job::cancel_request(id_of(arguments), arguments.text(kReason)));
}

Status run_delete(Call& call) {
  const job::JobId id = id_of(call.arguments());
  BRAID_TRY(call.confirm(
      fmt::format("job {} will be deleted permanently, even if it is running", id.value)));
  return commit_operation(call, job::delete_request(id));
}

Status run_claim(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call,
                          job::claim_request(id_of(arguments), duration_ms(arguments, kLease)));
}

Status run_renew(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call,
                          job::renew_request(lease_of(arguments), duration_ms(arguments, kLease)));
}

Status run_fail(Call& call) {
  const Arguments& arguments = call.arguments();
  return commit_operation(call, job::fail_request(lease_of(arguments), arguments.text(kReason)));
}

base::MarkedText check_publish(const Arguments& arguments) {
  if (!arguments.has(kData)) return check_transaction_fields(arguments);
  return has_mutation(arguments) ? "give the result with <data> or as a mutation, not both"_refs
                                 : "";
}

Status publish_mutation(Call& call) {
  const Arguments& arguments = call.arguments();
  std::string branch;
  {
    BRAID_ASSIGN(const Graph graph, call.open_for_reading());
    BRAID_ASSIGN(const job::Job found, job::status(graph, id_of(arguments)));
    if (has_mutation(arguments)) {
      branch = found.branch;
    } else if (!found.definition.write.empty()) {
      return Error(ErrorCode::bad_request, "the job's result is missing")
          .with("remedy", "give it with <data>, <query> or <query_file>"_refs);
    }
  }
  const auto complete = [&](Graph& graph, Transaction& transaction) {
    transaction.operations.push_back(job::publish_request(lease_of(arguments)));
    return engine::check_job_branch(graph, id_of(arguments));
  };
  return commit_transaction(call, complete, {}, branch);
}

Status run_publish(Call& call) {
  const Arguments& arguments = call.arguments();
  if (!arguments.has(kData)) return publish_mutation(call);
  std::vector<job::NodeResult> results;
  {  // A worker at the other end of a pipe may be slow, and may need the lock to renew its lease.
    BRAID_ASSIGN(const Graph graph, call.open_for_reading());
    BRAID_ASSIGN(results, job::read_results(graph, id_of(arguments),
                                            call.stream_input(arguments.text(kData))));
  }
  return commit_and_run(call, [&](Graph& graph, const WriteOptions& write) {
    return job::publish(graph, lease_of(arguments), results, write);
  });
}

base::MarkedText check_stream(const Arguments& arguments) {
  return arguments.has(kStreamType) || arguments.has(kStreamEdge) ? ""
                                                                  : "give <type> or <edge>"_refs;
}

Status run_stream(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_TRY(call.check_binary_output("arrow"));
  job::StreamOptions which{arguments.text(kStreamType), arguments.text(kStreamEdge),
                           arguments.text(kCursor), arguments.number(kBatchRows).value_or(0),
                           arguments.number(kBatches).value_or(0)};
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_TRY(call.seal_stream(which));
  BRAID_TRY(job::stream(graph, id_of(arguments), which, call.output_sink()));
  return Unit{};
}

void declare_worker_commands(Operations& table) {
  using enum Action;
  table.push_back(domain_write({.name = "job claim",
                                .summary = "Lease a job for an external worker",
                                .examples = {"braid job claim shop.braid 1 --lease 10m"},
                                .fields = fields(kJob, kLease),
                                .run = run_claim}));
  table.push_back(
      {.name = "job stream",
       .summary = "Print a job's pinned rows as a resumable Arrow IPC stream",
       .examples = {"braid job stream shop.braid 1 --edge Knows --batch-rows 10000"},
       .fields = fields(kGraph, kJob, kStreamType, kStreamEdge, kCursor, kBatchRows, kBatches),
       .access = reads_domain(),
       .check = check_stream,
       .run = run_stream,
       .output = Operation::Output::kBytes,
       .needs_signature = true});
  table.push_back(domain_write({.name = "job renew",
                                .summary = "Extend the lease of a job",
                                .examples = {"braid job renew shop.braid 1 --token 1 --lease 10m"},
                                .fields = fields(kJob, kToken, kLease),
                                .run = run_renew}));
  std::vector<Field> publish =
      fields(kGraph, kJob, kToken, kData, kWriteFields, kTransactionFields);
  std::erase_if(publish, [](const Field& field) { return field.name == kBranch.name; });
  table.push_back(
      {.name = "job publish",
       .summary = "Commit a job's result and mark the job as succeeded",
       .examples = {"braid job publish shop.braid 1 --token 1 --data scores.arrow"},
       .fields = std::move(publish),
       .access = {{kDomainChange, kDomainRead, kRead, kChange}, {"commit", "mutate", "apply"}},
       .check = check_publish,
       .run = run_publish});
  table.push_back(
      domain_write({.name = "job fail",
                    .summary = "Mark a claimed job as failed",
                    .examples = {"braid job fail shop.braid 1 --token 1 --reason diverged"},
                    .fields = fields(kJob, kToken, kReason),
                    .run = run_fail}));
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  constexpr std::string_view kExample =
      "braid job submit shop.braid --algorithm pagerank --type Person --write rank --run";
  table.push_back({.name = "job",
                   .summary = "Run analytics jobs that write their results to the graph",
                   .examples = {kExample},
                   .not_in = not_in_mcp_or_cypher(
                       "jobs run long and stream Arrow; a query can call an algorithm")});
  table.push_back(
      {.name = "job submit",
       .summary = "Create a job and pin the commit that it reads",
       .examples = {kExample, "braid job submit shop.braid --external churn --write risk"},
       .fields = fields(kGraph, kAlgorithm, kExternal, kTypes, kEdges, kWrite, kOptions, kBranch,
                        kRevision, kRun, kRunOptions, kWriteFields),
       .access = {{kDomainChange, kDomainRead, kRead, kChange}, {"commit", "mutate", "apply"}},
       .check = check_submit,
       .run = run_submit});
  table.push_back(
      {.name = "job run",
       .summary = "Run built-in jobs and publish their results",
       .examples = {"braid job run shop.braid 1", "braid job run shop.braid"},
       .fields = fields(kGraph, kAnyJob, kRunOptions, kWriteFields),
       .access = {{kDomainChange, kDomainRead, kRead, kChange}, {"commit", "mutate", "apply"}},
       .check = check_run,
       .run = run_run,
       .takes_leases = true});
  table.push_back({.name = "job status",
                   .summary = "Show a job's definition and state",
                   .examples = {"braid job status shop.braid 1"},
                   .fields = fields(kGraph, kJob),
                   .access = reads_domain(),
                   .run = run_status});
  table.push_back({.name = "job list",
                   .summary = "List jobs, oldest first",
                   .examples = {"braid job list shop.braid --state submitted"},
                   .fields = fields(kGraph, kState, kAfter, kLimit, kRowFields),
                   .access = reads_domain(),
                   .run = run_list});
  table.push_back(domain_write({.name = "job cancel",
                                .summary = "End a job without a result",
                                .examples = {"braid job cancel shop.braid 1"},
                                .fields = fields(kJob, kReason),
                                .run = run_cancel}));
  table.push_back(
      {.name = "job resume",
       .summary = "Make an interrupted, failed or cancelled job claimable again",
       .examples = {"braid job resume shop.braid 1 --run"},
       .fields = fields(kGraph, kJob, kRun, kRunOptions, kWriteFields),
       .access = {{kDomainChange, kDomainRead, kRead, kChange}, {"commit", "mutate", "apply"}},
       .run = run_resume});
  table.push_back({.name = "job delete",
                   .summary = "Delete a job; the values that it has published stay",
                   .examples = {"braid job delete shop.braid 1 --yes"},
                   .fields = fields(kGraph, kJob, kYes, kWriteFields, kFence),
                   .access = changes_domain(),
                   .run = run_delete});
  declare_worker_commands(table);
}

}  // namespace braid::ops::job_group
