// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/query_run.h"

#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/core/request_vectors.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/empty_answer.h"
#include "engine/statements/import/load_csv.h"
#include "engine/statements/schema_statement.h"
#include "query/plan/printer.h"

namespace braid::engine {

QueryResult plan_result(std::span<const algebra::PlanStep> plan) {
  QueryResult result{{"plan"}, {}};
  for (std::string& line : algebra::print(plan)) result.rows.push_back({Value(std::move(line))});
  return result;
}

std::vector<std::string> output_names(const algebra::Statement& statement) {
  std::vector<std::string> names;
  for (const algebra::Statement::Output& output : statement.outputs) names.push_back(output.name);
  return names;
}

void add_counts(StatementCounts& all, const StatementCounts& more) {
  using Counts = StatementCounts;
  for (const auto count :
       {&Counts::nodes_created, &Counts::nodes_deleted, &Counts::edges_created,
        &Counts::edges_deleted, &Counts::properties_set, &Counts::labels_added,
        &Counts::labels_removed, &Counts::indexes_added, &Counts::indexes_removed,
        &Counts::constraints_added, &Counts::constraints_removed})
    all.*count += more.*count;
}

Result<std::unique_ptr<QueryRun>> QueryRun::start(const SnapshotCore& snapshot,
                                                  const QueryText& query,
                                                  const Parameters& parameters,
                                                  const QueryOptions& options,
                                                  const Observer& observe) {
  using Mode = algebra::Statement::Mode;
  BRAID_TRY(snapshot.check(Action::kRead));
  GraphCore& core = *snapshot.core();
  auto run = std::make_unique<QueryRun>(core);
  if (uses_front_end(query.language)) {
    BRAID_TRY(run->open_stream(snapshot, query, parameters, options));
    return run;
  }
  if (is_branch_statement(query.text, query.language)) {
    BRAID_ASSIGN(run->result_,
                 query_branch_statement(Handles::graph(snapshot.core(), snapshot.caller()),
                                        query.text, parameters, snapshot.branch().name, options));
    return run;
  }
  BRAID_ASSIGN(run->compiled_, queries_of(core).compile(query, snapshot.catalog()));
  const CompiledQuery& compiled = *run->compiled_;
  Mode mode = compiled.statement().mode;
  if (mode == Mode::run && options.mode != QueryOptions::Mode::kRun)
    mode = options.mode == QueryOptions::Mode::kExplain ? Mode::explain : Mode::profile;
  if (compiled.writes() && (mode != Mode::explain || compiled.gq_mutation() != nullptr)) {
    return Error(ErrorCode::bad_request, "this query changes the graph; run it as a mutation")
        .with("method", "mutate");
  }
  const env::Clock& clock = core.env().clock;
  runtime::Request request{
      clock, DateTime{clock.now_ms()}, core.options().query,
      callers_limits(snapshot.caller(),
                     {options.memory_bytes_max, options.time_ms_max, options.cancellation}),
      options.rows_max};
  auto bound = compiled.bind(parameters);  // EXPLAIN needs no values
  if (bound) request.parameters.swap(*bound);
  runtime::Source source = snapshot.source();
  BRAID_ASSIGN(run->plan_, compiled.plan(source, snapshot.root().layers, request,
                                         datum::Budget(clock, request.limits)));
  if (source.image.schema().is_schemaless() && !compiled.writes())
    run->unanswered_.emplace(Unanswered{snapshot, request.parameters, options.cancellation});
  if (mode == Mode::explain) {
    run->note_first_rows({});
    const table::Image& image = source.image;
    auto steps = algebra::plan_steps(*run->plan_, image.schema(), image.is_restricted());
    run->result_ = plan_result(steps);
    run->result_.plan = std::move(steps);
    return run;
  }
  if (!bound) return bound.error();
  if (compiled.schema_command() != nullptr) {
    run->result_.warnings = {skipped_index_warning(
        Error(ErrorCode::bad_request, "a query only reads, so run it as a mutation"))};
    return run;
  }
  if (compiled.is_volatile()) request.random_seed = core.env().random.u64();
  request.workers = &core.env().workers;
  if (options.threads != 0) request.options.threads = options.threads;
  request.temporary_bytes_max = options.temporary_bytes_max;
  request.is_search_exact = options.exact_search;
  request.is_search_partial = options.partial_search;
  embed_search_text(core, request);
  serve_load_csv(request, core.options().open, snapshot.caller().get());
  request.wants_profile = mode == Mode::profile;
  request.has_bolt_results = query.language == Language::kCypher && snapshot.caller() != nullptr &&
                             snapshot.caller()->has_bolt_results;
  if (observe) observe(source, request);
  BRAID_TRY(run->execute(std::move(source), std::move(request)));
  return run;
}

Status QueryRun::execute(runtime::Source source, runtime::Request request) {
  keeps_profile_ = request.wants_profile && request.has_bolt_results;
  const bool returns_plan = request.wants_profile && !keeps_profile_;
  result_.columns = output_names(*plan_);
  const bool changes = plan_->effect == algebra::Effect::changes;
  if (changes && request.effects == nullptr)
    request.effects = std::make_shared<runtime::EffectsHolder>();
  const auto effects = request.effects;
  execution_.emplace(*plan_, std::move(source), std::move(request));
  if (changes && !returns_plan) {  // its effects must not depend on how many rows the client reads
    BRAID_ASSIGN(QueryResult all, collect());
    result_ = std::move(all);
    reasons_.clear();
    execution_.reset();
  }
  while (returns_plan && execution_) {
    BRAID_ASSIGN(const runtime::Rows rows, next());
    if (!rows.empty()) continue;
    result_ = plan_result(execution_->profile());
    execution_.reset();
  }
  return changes && effects->staged != effects->earlier ? effects->staged->publish() : Unit{};
}

Status QueryRun::open_stream(const SnapshotCore& snapshot, const QueryText& query,
                             const Parameters& parameters, const QueryOptions& options) {
  BRAID_ASSIGN(const FrontEnd front_end, front_end_of(query.language));
  BRAID_ASSIGN(const bool writes, front_end.writes(query));
  if (writes) {
    return Error(ErrorCode::bad_request, "this query changes the graph; run it as a mutation")
        .with("method", "mutate");
  }
  BRAID_ASSIGN(stream_, front_end.read(snapshot, query, parameters, options));
  result_.columns = stream_->columns();
  rows_max_ = options.rows_max;
  return Unit{};
}

Result<runtime::Rows> QueryRun::next_streamed() {
  BRAID_ASSIGN(runtime::Rows rows, stream_->next());
  rows_streamed_ += rows.size();
  if (rows_max_ != 0 && rows_streamed_ > rows_max_) {
    return Error(ErrorCode::resource_limit,
                 "the result has too many rows; add a limit to the query")
        .with("resource", "rows")
        .with("limit", rows_max_);
  }
  if (rows.empty()) stream_.reset();
  return rows;
}

template <class T>
void QueryRun::note_end(const Result<T>& outcome) {
  if (outcome) {
    core_.count(execution_->counters());
    if (keeps_profile_) result_.plan = execution_->profile();
  } else {
    core_.views().note_failure(outcome.error());
  }
}

Status QueryRun::read_batches(const runtime::Execution::BatchReader& read) {
  Status done = execution_->read_batches(read);
  note_end(done);
  return done;
}

void QueryRun::note_first_rows(const runtime::Rows& rows) {
  if (!unanswered_) return;
  const algebra::Statement& statement = compiled_->statement();
  if (is_empty_answer(statement, rows)) {
    reasons_ = explain_empty_answer(unanswered_->snapshot, statement, unanswered_->parameters,
                                    unanswered_->cancellation);
  }
  unanswered_.reset();
}

std::vector<Warning> QueryRun::warnings() const {
  std::vector<Warning> all = execution_ ? execution_->warnings() : result_.warnings;
  all.insert(all.end(), reasons_.begin(), reasons_.end());
  return all;
}

Result<runtime::Rows> QueryRun::next() {
  if (stream_) return next_streamed();
  if (!execution_) return std::exchange(result_.rows, {});
  auto rows = execution_->next();
  if (!rows || rows->empty()) note_end(rows);
  if (rows) note_first_rows(*rows);
  return rows;
}

Result<QueryResult> QueryRun::collect() {
  if (stream_) stream_->keep_rows();
  while (stream_) {
    BRAID_ASSIGN(runtime::Rows rows, next_streamed());
    for (auto& row : rows) result_.rows.push_back(std::move(row));
  }
  if (execution_) {
    auto rows = execution_->collect();
    note_end(rows);
    BRAID_ASSIGN(result_.rows, std::move(rows));
    note_first_rows(result_.rows);
    if (keeps_profile_) result_.profile = algebra::print(result_.plan);
  }
  result_.warnings = warnings();
  return std::move(result_);
}

Result<TypedResult> QueryRun::collect_with_types() {
  TypedResult rows;
  if (stream_) rows.types = stream_->column_types();
  if (execution_) rows.types = static_types_of(*compiled_);
  BRAID_ASSIGN(rows.result, collect());
  rows.warnings = rows.result.warnings;
  return rows;
}

Result<QueryResult> collect_query(const SnapshotCore& snapshot, const QueryText& text,
                                  const Parameters& parameters, const QueryOptions& options) {
  BRAID_ASSIGN(const auto started, QueryRun::start(snapshot, text, parameters, options));
  return started->collect();
}

Result<QueryResult> query_snapshot(const SnapshotCore& snapshot, std::string_view text,
                                   const Parameters& parameters, const QueryOptions& options) {
  return collect_query(snapshot, {text, options.name, options.language}, parameters, options);
}

}  // namespace braid::engine
