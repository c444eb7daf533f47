// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/statement_write.h"

#include <algorithm>
#include <map>

#include "base/util/warnings.h"
#include "engine/core/graph_core.h"
#include "engine/core/origin.h"
#include "engine/core/request_vectors.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/cross_modal/staging_area.h"
#include "engine/statements/import/in_transactions.h"
#include "engine/statements/import/load_csv.h"
#include "engine/statements/procedures/command_statement.h"
#include "engine/statements/query_run.h"
#include "engine/statements/schema_statement.h"
#include "engine/statements/session/deferred_reads.h"
#include "engine/statements/stored_rows.h"
#include "formats/input/tabular/mapping/column_reader.h"
#include "query/plan/external_calls.h"
#include "query/runtime/condition_checks.h"
#include "txn/commit/clone_state.h"
#include "txn/history/ancestry_index.h"
#include "txn/history/branches.h"
#include "txn/write/rehearsal.h"

namespace braid::engine {
namespace {

/// A pure function of the image: every run has the same time, ids and random numbers (T6).
struct StatementBuild {
  GraphCore& core;
  std::shared_ptr<const CompiledQuery> compiled;
  std::shared_ptr<const void> layers;
  std::uint64_t hash_salt = 0;
  runtime::Request request;
  RunOutput output;
  std::shared_ptr<embedding::VectorTable> vectors;
  std::shared_ptr<commit::DomainReads> domain_reads;
  std::shared_ptr<const write::Allowance> allowance;
  CallerPointer caller;
  bool notes_reads = false;
  std::string branch;
  /// False for a part of a statement, whose names are checked with the whole.
  bool checks_names = false;

  /// The image of a write ends with it, so the views are built for the head of its branch.
  void build_in_background(const std::vector<TableId>& tables) const {
    if (tables.empty() || allowance->is_in_sequencer) return;
    const auto head = core.snapshot(branch, caller);
    if (!head) return;
    const runtime::Source source = (*head)->source();
    for (const TableId table : tables) {
      if (source.image.schema().edge_type(table) != nullptr)
        source.views.make_beside(table, source.image, source.keeps_image);
    }
  }

  Result<table::BuiltChanges> operator()(const table::Image& image) const {
    auto built = run(image);
    if (!built) core.views().note_failure(built.error());
    return built;
  }

  Result<table::BuiltChanges> run(const table::Image& image) const {
    exec::ImageViews views(core.views());
    views.defer_visibility_reads();
    runtime::Source source{image, views, core.fragments().indexes(), nullptr, &core.segments()};
    source.origin = [&] { return origin_of(core, caller, image, allowance->is_in_sequencer); };
    source.successor_of = [&, has_any = std::map<TableId, bool>()](
                              TableId table,
                              std::uint64_t alias) mutable -> Result<std::optional<std::string>> {
      if (!has_any.contains(table)) {
        const auto root = core.store().roots.get();
        BRAID_ASSIGN(has_any[table],
                     history::AncestryIndex(core.store(), *root, image.view())
                         .has_marks(table::MarkKind::kJoined, table, manifest::kMainIncarnation));
      }
      return has_any[table] ? successor_in(core, image, table, alias)
                            : std::optional<std::string>();
    };
    domain_reads->domains.clear();
    source.read_domain = [&](const DomainRequest& read) -> Result<QueryResult> {
      if (allowance->is_in_sequencer && caller != nullptr && caller->authorise)
        return Error(ErrorCode::busy, "the sequencer asks no policy");
      BRAID_ASSIGN(domain_reads->position, domain_position(image));
      return Permit(core, caller).read_domain(read, [&] {
        return read_recorded(core.store().domains, image.view(), read, *domain_reads);
      });
    };
    runtime::Request limited = request;
    limited.limits = limits_of_run(*allowance, std::move(limited.limits));
    if (compiled->is_volatile() && !allowance->is_in_sequencer)
      limited.workers = &core.env().workers;
    if (notes_reads) note_other_reads(source, limited, *domain_reads);
    if (checks_names) {
      datum::Budget budget(request.clock, limited.limits);
      const algebra::Statement& statement = compiled->statement();
      BRAID_TRY(runtime::refuse_misspelt_names(
          statement, request.parameters, {source, request.options, budget, statement.f32_as}));
    }
    BRAID_ASSIGN(const auto plan, compiled->plan(source, layers, request,
                                                 datum::Budget(request.clock, limited.limits)));
    runtime::Execution execution(*plan, source, std::move(limited));
    runtime::Rows rows;
    if (output.reader) {
      BRAID_TRY(execution.read_batches(output.reader));
    } else {
      BRAID_ASSIGN(rows, execution.collect());
    }
    core.count(execution.counters());
    build_in_background(views.overdue());
    if (const auto& returned = output.returned) {
      *returned = QueryResult{output_names(*plan), std::move(rows)};
      if (request.wants_profile && request.has_bolt_results) {
        returned->plan = execution.profile();
        returned->profile = algebra::print(returned->plan);
      } else if (request.wants_profile) {
        *returned = plan_result(execution.profile());
      }
      returned->counts = execution.counts();
      returned->warnings = execution.warnings();
    }
    table::MutationBuilder::Options building{hash_salt, vectors.get()};
    if (output.returned != nullptr) building.warnings = &output.returned->warnings;
    return execution.changes(
        table::MutationBuilder(image, building),
        allowance->is_in_sequencer ? env::Crew() : env::Crew(core.env().workers, 0));
  }
};

commit::BuildFunction with_foreseen_rows(commit::BuildFunction build,
                                         std::shared_ptr<const QueryResult> returned,
                                         write::Rehearsal& rehearsal) {
  return [inner = std::move(build), result = std::move(returned),
          &rehearsal](const table::Image& image) -> Result<table::BuiltChanges> {
    BRAID_ASSIGN(table::BuiltChanges built, inner(image));
    RowsFingerprint rows;
    rows.add(result->rows);
    BRAID_TRY(rehearsal.foresee({{"rows"}, {Value(rows.chain.low)}}));
    return built;
  };
}

std::uint64_t memory_limit_of(const MutateOptions& options) {
  return options.memory_bytes_max != 0 ? options.memory_bytes_max : default_query_memory_bytes();
}

/// Puts the rows that each build leaves in `returned` into the request's record.
void store_returned(write::WriteRequest& request, const QueryResult& returned,
                    const Caller* caller) {
  request.plan = [&returned, caller, inner = std::move(request.plan)](const auto& catalog) {
    Result<write::WriteRequest::Plan> plan = inner(catalog);
    if (!plan || plan->domain_reads == nullptr) return plan;
    plan->returned = [&returned, caller, reads = plan->domain_reads] {
      return returned_section(returned, caller, *reads, RowVersions::kAdjacent);
    };
    return plan;
  };
}

}  // namespace

bool may_block(const algebra::Relation& relation) {
  bool calls = false;
  const auto look = [&calls](const algebra::Operator& op) {
    const auto* const call = algebra::as<algebra::ProcedureCall>(op);
    calls = calls || (call != nullptr && call->procedure != nullptr) ||
            algebra::is_external(op, algebra::External::csv_rows);
  };
  algebra::visit_all(relation, {.on_operator = look});
  return calls;
}

runtime::Request* request_of(write::WriteRequest::Plan& plan) {
  auto* const build = plan.build.target<StatementBuild>();
  return build == nullptr ? nullptr : &build->request;
}

Result<std::shared_ptr<const schema::Catalog>> head_catalog(GraphCore& core,
                                                            std::string_view branch) {
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_ASSIGN(const manifest::Branch* const head, history::find_branch(*root, branch));
  return root->catalogs->at(head->catalog)->catalog;
}

runtime::Request request_for_write(GraphCore& core, const MutateOptions& options) {
  const env::Clock& clock = core.env().clock;
  runtime::Request request{
      clock, DateTime{clock.now_ms()}, core.options().query,
      callers_limits(options.caller,
                     {memory_limit_of(options), options.time_ms_max, options.cancellation})};
  request.has_bolt_results = options.caller != nullptr && options.caller->has_bolt_results;
  request.open_column = tabular::column_reader;
  return request;
}

write::WriteRequest::Plan repeatable_plan(const MutateOptions& options,
                                          write::WhenTouched when_touched) {
  write::WriteRequest::Plan plan;
  plan.when_touched = when_touched;
  plan.allowance = std::make_shared<write::Allowance>(
      write::Allowance{options.time_ms_max, options.cancellation});
  return plan;
}

datum::Budget::Limits limits_of_run(const write::Allowance& allowance,
                                    datum::Budget::Limits limits) {
  // One step of a statement can take as long as its values are large.
  constexpr std::uint64_t kSequencerRunBytes = std::uint64_t{4} << 20U;
  if (allowance.is_in_sequencer)
    limits.memory_bytes = std::min(limits.memory_bytes, kSequencerRunBytes);
  if (allowance.run_ms_max != 0 && (limits.time_ms == 0 || allowance.run_ms_max < limits.time_ms))
    limits.time_ms = allowance.run_ms_max;
  return limits;
}

Result<write::WriteRequest::Plan> plan_statement(
    GraphCore& core, std::shared_ptr<const CompiledQuery> compiled, const Parameters& parameters,
    const MutateOptions& options, const std::shared_ptr<QueryResult>& returned,
    std::shared_ptr<embedding::VectorTable> vectors, const Ulid* first_id) {
  if (compiled->calls_command()) return command_not_alone();
  if (compiled->schema_command() != nullptr && !is_optional_schema_statement(*compiled))
    return schema_statement_not_alone();
  if (returned != nullptr && (!compiled->statement().outputs.empty() ||
                              compiled->statement().mode != algebra::Statement::Mode::run)) {
    BRAID_TRY(Permit(core, options.caller).check(need::read(options.branch)));
  }
  for (const algebra::Operator& op : compiled->statement().relation) {
    if (!algebra::is_external(op, algebra::External::batches_begin)) continue;
    return Error(ErrorCode::unsupported, "IN TRANSACTIONS cannot be part of another transaction")
        .with("remedy", "run the statement on its own")
        .at(algebra::as<algebra::ProcedureCall>(op)->span);
  }
  const env::Env& env = core.env();
  runtime::Request request = request_for_write(core, options);
  BRAID_ASSIGN(request.parameters, compiled->bind(parameters));
  if (compiled->is_volatile()) request.random_seed = env.random.u64();
  request.first_id = first_id != nullptr ? *first_id : env::make_ulid(env.clock, env.random);
  serve_load_csv(request, core.options().open, options.caller.get());
  write::Rehearsal* const rehearsal = write::rehearsal_of(options);
  if (rehearsal != nullptr) {
    request.now = rehearsal->draws().now;
    request.random_seed = rehearsal->draws().random_seed;
    request.first_id = rehearsal->draws().first_id;
  }
  const bool writes = compiled->writes();
  auto plan = plan_run(core, std::move(compiled), std::move(request), options, {returned},
                       std::move(vectors));
  if (plan) plan->build.target<StatementBuild>()->checks_names = writes;
  if (plan && rehearsal != nullptr && returned != nullptr)
    plan->build = with_foreseen_rows(std::move(plan->build), returned, *rehearsal);
  return plan;
}

Result<write::WriteRequest::Plan> plan_run(GraphCore& core,
                                           std::shared_ptr<const CompiledQuery> compiled,
                                           runtime::Request request, const MutateOptions& options,
                                           RunOutput output,
                                           std::shared_ptr<embedding::VectorTable> vectors) {
  embed_search_text(vectors, request);
  request.wants_profile = compiled->statement().mode == algebra::Statement::Mode::profile;
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  BRAID_ASSIGN(const auto root, core.root());
  request.hash_salt = writer->hash_salt();
  if (root->branches.has_several()) {
    BRAID_ASSIGN(auto first_names, commit::first_names_of(*root));
    request.id_basis = runtime::IdBasis{core.graph(), std::move(first_names)};
  }
  const bool calls_out = may_block(compiled->statement().relation);
  auto plan = repeatable_plan(options, calls_out ? write::WhenTouched::kPreparedOutside
                                                 : write::WhenTouched::kPreparedAgain);
  plan.allowance->calls_out = calls_out;
  plan.domain_reads = std::make_shared<commit::DomainReads>();
  plan.build = StatementBuild{core,
                              std::move(compiled),
                              root->layers,
                              writer->hash_salt(),
                              std::move(request),
                              std::move(output),
                              std::move(vectors),
                              plan.domain_reads,
                              plan.allowance,
                              options.caller,
                              stores_rows(options),
                              options.branch};
  return plan;
}

Result<StatementResult> execute_text(GraphCore& core, const QueryText& query,
                                     const Parameters& parameters, const MutateOptions& options) {
  if (uses_front_end(query.language)) return front_end_execute(core, query, parameters, options);
  if (is_branch_statement(query.text, query.language)) {
    return execute_branch_statement(core, query.text, parameters, options);
  }
  if (runs_in_transactions(query)) return execute_in_transactions(core, query, parameters, options);
  const Permit permit(core, options.caller);
  const Need change = need::change(options.branch, "mutate");
  // Only the compiled statement tells which of the two actions it needs.
  if (!permit.check(need::read(options.branch))) BRAID_TRY(permit.check(change));
  StatementResult result;
  // On shared storage, only a snapshot waits for the commits of other servers.
  std::shared_ptr<const SnapshotCore> head;
  const auto catalog = [&]() -> Result<std::shared_ptr<const schema::Catalog>> {
    if (core.shared_storage() == nullptr) return head_catalog(core, options.branch);
    BRAID_ASSIGN(head, core.snapshot(options.branch, options.caller));
    return head->catalog();
  }();
  // What does not compile goes to the gateway, which may hold a receipt for it.
  if (catalog) {
    const auto compiled = queries_of(core).compile(query, *catalog);
    if (!compiled && (core.options().open.read_only || !permit.check(change)))
      return compiled.error();
    if (compiled && (*compiled)->calls_command())
      return execute_command(core, **compiled, query, parameters, options);
    if (compiled && (*compiled)->schema_command() != nullptr) {
      BRAID_TRY(permit.check(change));
      return execute_schema_statement(core, **compiled, query, parameters, options);
    }
    if (compiled && (*compiled)->is_query()) {
      if (head == nullptr) {
        BRAID_ASSIGN(head, core.snapshot(options.branch, options.caller));
      }
      BRAID_ASSIGN(result.returned, collect_query(*head, query, parameters,
                                                  {.name = {},
                                                   .memory_bytes_max = memory_limit_of(options),
                                                   .time_ms_max = options.time_ms_max,
                                                   .cancellation = options.cancellation}));
      result.receipt.version = head->branch().version;
      return result;
    }
  }
  BRAID_TRY(permit.check(change));
  return write_with_rows(core, query, parameters, options);
}

Result<Receipt> write_alone(GraphCore& core, write::WriteRequest request,
                            const MutateOptions& options, QueryResult* returned) {
  std::shared_ptr<runtime::EffectsHolder> effects;
  request.plan = [&effects, inner = std::move(request.plan)](const auto& catalog) {
    Result<write::WriteRequest::Plan> plan = inner(catalog);
    auto* const build = plan ? plan->build.template target<StatementBuild>() : nullptr;
    if (build == nullptr || !build->compiled->is_volatile()) return plan;
    if (effects == nullptr) effects = std::make_shared<runtime::EffectsHolder>();
    build->request.effects = effects;
    return plan;
  };
  BRAID_ASSIGN(Receipt receipt, core.write(request, options));
  if (receipt.replayed || effects == nullptr || effects->staged == nullptr) return receipt;
  if (const Status published = effects->staged->publish(); !published && returned != nullptr) {
    returned->warnings.push_back(base::note(
        "postponed",
        "the write is committed, but no projection has changed: " + published.error().message()));
  }
  return receipt;
}

Result<StatementResult> write_with_rows(GraphCore& core, const QueryText& query,
                                        const Parameters& parameters, const MutateOptions& options,
                                        std::span<const DomainRequest> operations) {
  StatementResult result;
  const auto returned = std::make_shared<QueryResult>();
  write::WriteRequest request = mutation_request(core, query, parameters, options, returned);
  request.operations = operations;
  if (stores_rows(options)) store_returned(request, *returned, options.caller.get());
  BRAID_ASSIGN(result.receipt, write_alone(core, std::move(request), options, returned.get()));
  if (!result.receipt.replayed) {
    result.returned = std::move(*returned);
  } else if (returns_rows(core, query, options.branch)) {
    BRAID_ASSIGN(result.returned, replayed_rows(core, options, result.receipt.position));
  }
  return result;
}

}  // namespace braid::engine
