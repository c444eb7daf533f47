// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/import/in_transactions.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/warnings.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/front_end.h"
#include "engine/statements/import/commit_series.h"
#include "engine/statements/import/load_csv.h"
#include "engine/statements/query_run.h"
#include "engine/statements/request_digest.h"
#include "engine/statements/script.h"
#include "engine/statements/statement_write.h"
#include "engine/statements/stored_rows.h"
#include "query/plan/batch_parts.h"
#include "query/plan/external_calls.h"
#include "query/runtime/condition_checks.h"
#include "query/runtime/passed_rows.h"

namespace braid::engine {
namespace {

using runtime::PassedRows;
using PassedRowSink = std::function<Status(PassedRows::Row)>;

/// Whether ON ERROR applies: the rows of the batch caused it, and nothing was committed.
bool is_fault_of_batch(const Error& error) {
  using enum ErrorCode;
  constexpr ErrorCode kCodes[] = {type_error,  constraint_violation, key_conflict, read_set_changed,
                                  bad_request, parse_error,          not_found};
  return std::ranges::count(kCodes, error.code()) > 0;
}

bool may_read_graph(const algebra::Statement& part) {
  bool reads = false;
  const auto look = [&reads](const algebra::Operator& op) {
    reads = reads ||
            !(algebra::is_external(op, algebra::External::csv_rows) ||
              algebra::is<algebra::Project, algebra::Filter, algebra::Unwind, algebra::Aggregate,
                          algebra::Distinct, algebra::Sort, algebra::Limit>(op));
  };
  algebra::visit_all(part.relation, {.on_operator = look});
  return reads;
}

/// A row with the slots `from` as one with the slots `to`. Missing ones are null.
PassedRows::Row with_slots(const PassedRows::Row& row, const algebra::Slots& from,
                           const algebra::Slots& to) {
  PassedRows::Row out(to.size());
  for (std::size_t i = 0; i < to.size(); ++i) {
    const auto at = std::ranges::lower_bound(from, to[i]);
    if (at != from.end() && *at == to[i]) out[i] = row[static_cast<std::size_t>(at - from.begin())];
  }
  return out;
}

Status read_passed_rows(const algebra::Statement& plan, runtime::Context& context,
                        runtime::Pipeline& pipeline, const PassedRowSink& sink) {
  // A part that only reads still selects the rows that later parts change.
  context.evaluator.watch_comparisons();
  for (;;) {
    BRAID_TRY(context.budget.poll());
    BRAID_ASSIGN(const runtime::Batch batch, pipeline.next());
    BRAID_TRY(context.evaluator.check_comparisons());
    if (batch.size == 0) return Unit{};
    for (std::size_t i = 0; i < batch.size && !plan.outputs.empty(); ++i) {
      PassedRows::Row row;
      for (const algebra::Statement::Output& output : plan.outputs) {
        BRAID_ASSIGN(row.emplace_back(),
                     PassedRows::encode((*batch.column(output.slot))[i], &context.graph));
      }
      BRAID_TRY(context.graph.damage());
      BRAID_TRY(sink(std::move(row)));
    }
  }
}

struct HeldRows {
  explicit HeldRows(datum::Budget& budget) : memory(budget) {}

  Status add(PassedRows::Row row) {
    std::uint64_t bytes = sizeof(PassedRows::Row);
    for (const PassedRows::Cell& cell : row) bytes += sizeof(PassedRows::Cell) + cell.size();
    rows.push_back(std::move(row));
    return memory.grow(2 * bytes);
  }
  void clear() {
    rows.clear();
    memory.clear();
  }

  std::vector<PassedRows::Row> rows;
  datum::Reservation memory;
};

class BatchedStatement {
  using CatalogPointer = std::shared_ptr<const schema::Catalog>;
  using Datum = datum::Datum;

 public:
  BatchedStatement(GraphCore& core, const QueryText& query, const Parameters& parameters,
                   const MutateOptions& options)
      : core_(core),
        query_(query),
        parameters_(parameters),
        options_(options),
        series_(core, options, statement_digest(query, parameters)),
        request_(request_for_write(core, options)),
        began_ns_(request_.clock.steady_ns()),
        budget_(request_.clock, request_.limits),
        memory_(budget_) {}

  Result<StatementResult> run() {
    const Status done = run_parts();
    if (!done) return series_.interrupted(done.error());
    if (result_.rows_unavailable) warnings_.push_back(result_.warnings.back());
    result_.warnings = std::move(warnings_);
    result_.counts = counts_;
    return StatementResult{series_.total(), std::move(result_)};
  }

 private:
  struct Settings {
    std::uint64_t rows = 0;
    algebra::OnError on_error = algebra::OnError::fail;
  };

  Status run_parts() {
    // A retry need not compile under the present schema, but a wrong statement uses no key.
    const Status prepared = prepare();
    if (!prepared && !series_.has_begun()) return prepared.error();
    BRAID_ASSIGN(Receipt marker, series_.begin());
    BRAID_ASSIGN(const bool is_finished, series_.replay_finished());
    if (is_finished) return replay_result();
    BRAID_TRY(prepared);
    request_.now = DateTime{marker.key_valid_until_ms - commit::kKeyValidMs};
    for (call_ = 0; call_ < parts_.calls.size(); ++call_) {
      if (call_ > 0) {
        series_.advance();
        BRAID_ASSIGN(marker, series_.commit("next"));
      }
      BRAID_TRY(run_call(marker));
    }
    BRAID_TRY(run_rest());
    if (algebra::writes(parts_.rest.relation)) return series_.finish();
    return series_.finish([this] { return section_of(result_); });
  }

  /// The rows are in the record of the rest if that writes, and otherwise in the last marker.
  Status replay_result() {
    if (!returns_rows(core_, query_, options_.branch)) return Unit{};
    BRAID_ASSIGN(StoredRows stored, StoredRows::at(core_, series_.end()));
    if (!stored.was_stored()) {
      BRAID_ASSIGN(stored, StoredRows::at(core_, series_.last_step()));
    }
    BRAID_ASSIGN(result_, stored.get(options_));
    return Unit{};
  }

  std::string section_of(const QueryResult& result) const {
    // Earlier batches may have passed on values that have been erased since.
    if (!stores_rows(options_) || core_.store().roots.get()->layers->erased_at() != erased_at_)
      return {};
    return returned_section(result, options_.caller.get(), reads_, RowVersions::kAny);
  }

  Status prepare() {
    BRAID_ASSIGN(const auto head, core_.snapshot(options_.branch, options_.caller));
    BRAID_ASSIGN(const auto whole, queries_of(core_).compile(query_, head->catalog()));
    if (!whole->statement().outputs.empty()) BRAID_TRY(head->check(Action::kRead));
    BRAID_ASSIGN(request_.parameters, whole->bind(parameters_));
    runtime::Context context(head->source(), request_, whole->statement());
    BRAID_TRY(context.evaluator.check_parameters(whole->statement().relation));
    // The batches of an earlier attempt may have removed a name.
    if (whole->writes() && !series_.has_begun()) {
      BRAID_TRY(runtime::refuse_misspelt_names(whole->statement(), request_.parameters,
                                               context.graph.context()));
    }
    serve_load_csv(request_, core_.options().open, options_.caller.get());
    erased_at_ = head->root().layers->erased_at();
    parts_ = algebra::split_into_batches(whole->statement());
    for (const algebra::BatchedCall& call : parts_.calls) {
      BRAID_ASSIGN(const auto plan,
                   runtime::make_plan(call.settings, head->source(), request_.options, budget_));
      BRAID_ASSIGN(const runtime::Rows given,
                   runtime::Execution(plan, head->source(), request_).collect());
      const auto number = [&](std::size_t i) {
        return given[0][i].is<std::int64_t>() ? *given[0][i].as<std::int64_t>() : 0;
      };
      if (number(0) < 1 || number(1) == 0) {
        return datum::fault("ArgumentError", "InvalidArgumentValue",
                            number(0) < 1 ? "OF ... ROWS takes a positive integer"
                                          : "CONCURRENT takes an integer other than 0")
            .at(call.span);
      }
      settings_.push_back(
          {static_cast<std::uint64_t>(number(0)), static_cast<algebra::OnError>(number(2))});
    }
    return Unit{};
  }

  /// The input or body of the current call, or the rest. The schema can change between batches.
  Result<std::shared_ptr<const CompiledQuery>> part_for(const CatalogPointer& catalog,
                                                        bool is_body) {
    auto& known = compiled_[{catalog.get(), call_, is_body}];
    if (known != nullptr) return known;
    BRAID_ASSIGN(const auto whole, queries_of(core_).compile(query_, catalog));
    algebra::BatchParts parts = algebra::split_into_batches(whole->statement());
    const auto passes_alike = [](const algebra::BatchedCall& a, const algebra::BatchedCall& b) {
      return a.passed == b.passed && algebra::inputs_of(a.body) == algebra::inputs_of(b.body);
    };
    if (!std::ranges::equal(parts.calls, parts_.calls, passes_alike))
      return Error(ErrorCode::precondition_failed, "the schema changed while the statement ran");
    if (call_ == parts.calls.size())
      return known = CompiledQuery::of(std::move(parts.rest), catalog);
    algebra::BatchedCall& call = parts.calls[call_];
    return known = CompiledQuery::of(std::move(is_body ? call.body : call.input), catalog);
  }

  /// For a part that takes these rows. It has the time that the statement has left.
  runtime::Request request_with(const PassedRows& rows) const {
    runtime::Request request = request_;
    if (std::uint64_t& limit_ms = request.limits.time_ms; limit_ms != 0) {
      const auto used_ms =
          static_cast<std::uint64_t>(request.clock.steady_ns() - began_ns_) / 1'000'000;
      limit_ms -= std::min(used_ms, limit_ms - 1);
    }
    request.random_seed = core_.env().random.u64();
    request.first_id = env::make_ulid(request.clock, core_.env().random);
    request.open_external = [this, &rows](const algebra::ProcedureCall& call,
                                          runtime::Context& context) {
      return algebra::is_external(call, algebra::External::passed_rows)
                 ? rows.open(context)
                 : request_.open_external(call, context);
    };
    return request;
  }

  /// Runs the part that only reads, and calls `use` with its execution.
  Status read(const SnapshotCore& snapshot, runtime::Request request,
              const std::function<Status(runtime::Execution&)>& use) {
    BRAID_ASSIGN(const auto part, part_for(snapshot.catalog(), false));
    runtime::Source source = snapshot.source();
    if (request.first_id) source.closure_of = nullptr;
    BRAID_ASSIGN(const auto plan, part->plan(source, snapshot.root().layers, request, budget_));
    embed_search_text(core_, request);
    note_other_reads(source, request, reads_);
    runtime::Execution execution(*plan, std::move(source), std::move(request));
    BRAID_TRY(use(execution));
    core_.count(execution.counters());
    note(execution.warnings());
    return Unit{};
  }

  /// Commits the body of the current call, or the rest, as the next step.
  Result<Receipt> commit_part(const PassedRows& rows, const std::string& content,
                              const runtime::Execution::BatchReader& reader) {
    series_.advance();
    BRAID_TRY(budget_.poll());
    const runtime::Request request = request_with(rows);
    series_.options().time_ms_max = request.limits.time_ms;
    const auto returned = std::make_shared<QueryResult>();
    write::WriteRequest step;
    step.vectors = make_vector_table(core_, request.limits, series_.options().given_vectors);
    step.plan = [&](const CatalogPointer& catalog) -> Result<write::WriteRequest::Plan> {
      BRAID_ASSIGN(const auto root, core_.root());
      if (root->layers->erased_at() != erased_at_) {  // the rows may hold erased values
        return Error(ErrorCode::history_reclaimed, "rows were erased while the statement ran")
            .with("remedy", "send it again with this key");
      }
      BRAID_ASSIGN(auto part, part_for(catalog, true));
      BRAID_ASSIGN(auto plan, plan_run(core_, std::move(part), request, series_.options(),
                                       {returned, reader}, step.vectors));
      plan.returned = [&, reads = plan.domain_reads] {
        reads_.has_other_data = reads_.has_other_data || reads->has_other_data;
        reads_.has_file = reads_.has_file || reads->has_file;
        return reader ? std::string() : section_of(*returned);
      };
      return plan;
    };
    BRAID_ASSIGN(Receipt receipt, series_.commit(content, step));
    note(returned->warnings);
    if (!receipt.replayed) add_counts(counts_, returned->counts);
    if (!reader && !receipt.replayed) result_ = std::move(*returned);
    if (!reader && receipt.replayed && !parts_.rest.outputs.empty()) {
      BRAID_ASSIGN(result_, replayed_rows(core_, options_, receipt.position));
    }
    return receipt;
  }

  Status run_call(const Receipt& marker) {
    BRAID_ASSIGN(const auto snapshot, may_read_graph(parts_.calls[call_].input)
                                          ? series_.snapshot_at(marker)
                                          : core_.snapshot(options_.branch, options_.caller));
    input_ = std::exchange(output_, {});
    has_stopped_ = false;
    runtime::Request request = request_with(input_);
    // A retry must compute the same rows.
    request.random_seed =
        base::xxh3_128(fmt::format("{} {} {} {}", core_.graph().to_string(), marker.key,
                                   marker.position.value, marker.key_valid_until_ms))
            .low;
    if (call_ == 0) {
      request.first_id.reset();
      request.options.threads = 1;  // other threads would not watch their comparisons
      request.temporary_bytes_max = QueryOptions().temporary_bytes_max;
    }
    HeldRows batch(budget_);
    bool has_rows = false;
    const PassedRowSink take = [&](PassedRows::Row row) -> Status {
      has_rows = true;
      BRAID_TRY(batch.add(std::move(row)));
      return batch.rows.size() < settings_[call_].rows ? Unit{} : run_batch(batch);
    };
    Status outcome = Unit{};
    const auto reader = [&](const auto& plan, auto& context, auto& pipeline) {
      // An execution that starts again in order to spill would repeat its rows.
      if (!has_rows) outcome = read_passed_rows(plan, context, pipeline, take);
      return outcome;
    };
    BRAID_TRY(read(*snapshot, std::move(request),
                   [&](runtime::Execution& execution) { return execution.read_batches(reader); }));
    return batch.rows.empty() ? Unit{} : run_batch(batch);
  }

  Status run_batch(HeldRows& batch) {
    const algebra::BatchedCall& call = parts_.calls[call_];
    const algebra::Slots slots = algebra::outputs_of(call.input);
    HeldRows returned(budget_);
    const bool is_started = !has_stopped_;
    std::optional<std::string> failure;
    if (is_started) {
      PassedRows rows;
      for (const auto& row : batch.rows)
        rows.add(with_slots(row, slots, algebra::inputs_of(call.body)));
      BRAID_ASSIGN(failure, commit_batch(rows, returned));
      has_stopped_ = failure && settings_[call_].on_error == algebra::OnError::stop;
    }
    const bool is_committed = is_started && !failure;
    const Datum status =
        Datum::map({{"started", Datum::boolean(is_started)},
                    {"committed", Datum::boolean(is_committed)},
                    {"transactionId", is_started ? Datum::string(series_.options().key) : Datum()},
                    {"errorMessage", failure ? Datum::string(*failure) : Datum()}});
    BRAID_TRY(is_committed && call.returns_rows
                  ? pass_on(returned, algebra::outputs_of(call.body), status)
                  : pass_on(batch, slots, status));
    batch.clear();
    return Unit{};
  }

  /// Returns the message of an error that ON ERROR accepts.
  Result<std::optional<std::string>> commit_batch(const PassedRows& rows, HeldRows& returned) {
    const std::string content =
        fmt::format("{} {}", rows.size(), base::hex(base::as_view(base::sha256({rows.bytes()}))));
    const auto reader = [&](const auto& plan, auto& context, auto& pipeline) {
      returned.clear();
      return read_passed_rows(plan, context, pipeline,
                              [&](PassedRows::Row row) { return returned.add(std::move(row)); });
    };
    const Result<Receipt> receipt = commit_part(rows, content, reader);
    if (receipt) {
      if (receipt->replayed && parts_.calls[call_].returns_rows) BRAID_TRY(note_lost_rows());
      return std::optional<std::string>();
    }
    Error error = receipt.error();
    const bool is_key_used = is_other_request(error);
    if (settings_[call_].on_error != algebra::OnError::fail &&
        (is_key_used || is_fault_of_batch(error))) {
      // A later clause may act on the failure, so a retry must not run the batch again.
      const Result<Receipt> marker = series_.commit("failed " + content);
      if (marker) {
        std::string message = is_key_used ? "it failed in an earlier attempt" : error.message();
        if (!std::exchange(has_failure_, true))
          note({base::note("skipped_batch", "a batch was not committed: " + message)});
        return std::optional(std::move(message));
      }
      error = marker.error();
    }
    if (!is_other_request(error)) return error;
    return Error(ErrorCode::idempotency_conflict,
                 "an earlier attempt with this key had other rows in this batch")
        .with("differs", "rows")
        .with("remedy", "restore the input, or send only the remaining rows with a new key");
  }

  Status note_lost_rows() {
    has_lost_rows_ = true;
    if (call_ + 1 == parts_.calls.size() && !algebra::writes(parts_.rest.relation)) return Unit{};
    return Error(ErrorCode::unsupported,
                 "the statement cannot continue: a later write needs the rows that the subquery "
                 "returned in an earlier attempt, and they are not stored")
        .with("remedy", "check what was committed, and send the remaining work with a new key")
        .at(parts_.calls[call_].span);
  }

  Status pass_on(const HeldRows& held, const algebra::Slots& slots, const Datum& status) {
    const algebra::BatchedCall& call = parts_.calls[call_];
    BRAID_ASSIGN(const PassedRows::Cell cell, PassedRows::encode(status, nullptr));
    for (const PassedRows::Row& each : held.rows) {
      PassedRows::Row row = with_slots(each, slots, call.passed);
      for (std::size_t i = 0; i < row.size(); ++i) {
        if (call.passed[i] == call.status) row[i] = cell;
      }
      output_.add(row);
      BRAID_TRY(memory_.resize(input_.bytes().capacity() + output_.bytes().capacity()));
    }
    return budget_.poll();
  }

  Status run_rest() {
    if (algebra::writes(parts_.rest.relation)) {
      BRAID_TRY(commit_part(output_, "rest", {}));
      return Unit{};
    }
    if (has_lost_rows_) {
      if (!parts_.rest.outputs.empty())
        result_ = unavailable_rows("an earlier attempt committed some of the batches");
      return Unit{};
    }
    if (parts_.rest.relation.size() == 1 && parts_.rest.outputs.empty()) return Unit{};
    BRAID_ASSIGN(const auto head, core_.snapshot(options_.branch, options_.caller));
    result_.columns = output_names(parts_.rest);
    return read(*head, request_with(output_), [this](runtime::Execution& execution) -> Status {
      BRAID_ASSIGN(result_.rows, execution.collect());
      return Unit{};
    });
  }

  void note(const std::vector<Warning>& warnings) {
    constexpr std::size_t kWarningsMax = 50;
    for (const Warning& warning : warnings) {
      // The notes about one foreign key differ in the row that their remedy names.
      const std::size_t compared = warning.code() == "foreign_key" ? warning.find(';') : SIZE_MAX;
      const auto is_same = [&](const Warning& known) {
        return known.compare(0, compared, warning, 0, compared) == 0;
      };
      if (warnings_.size() < kWarningsMax && std::ranges::none_of(warnings_, is_same))
        warnings_.push_back(warning);
    }
  }

  GraphCore& core_;
  const QueryText& query_;
  const Parameters& parameters_;
  const MutateOptions& options_;
  CommitSeries series_;
  runtime::Request request_;
  const std::int64_t began_ns_;
  datum::Budget budget_;
  datum::Reservation memory_;
  Position erased_at_;
  algebra::BatchParts parts_;
  std::vector<Settings> settings_;
  std::map<std::tuple<const schema::Catalog*, std::size_t, bool>,
           std::shared_ptr<const CompiledQuery>>
      compiled_;

  /// The current call, and the rows before and after it.
  std::size_t call_ = 0;
  PassedRows input_;
  PassedRows output_;
  bool has_stopped_ = false;
  bool has_failure_ = false;
  bool has_lost_rows_ = false;
  QueryResult result_;
  commit::DomainReads reads_;
  StatementCounts counts_;
  std::vector<Warning> warnings_;
};

}  // namespace

bool runs_in_transactions(const QueryText& query) {
  constexpr std::string_view kWord = "transactions";
  const auto is_letter = [](char given, char lower) { return base::to_lower(given) == lower; };
  if (query.language != Language::kCypher ||
      std::ranges::search(query.text, kWord, is_letter).empty())
    return false;
  const Result<StatementShape> shape = inspect_cypher(query.text);
  return shape && shape->has_batches;
}

Result<StatementResult> execute_in_transactions(GraphCore& core, const QueryText& query,
                                                const Parameters& parameters,
                                                const MutateOptions& options) {
  BRAID_TRY(Permit(core, options.caller).check(need::change(options.branch, "mutate")));
  return BatchedStatement(core, query, parameters, options).run();
}

}  // namespace braid::engine
