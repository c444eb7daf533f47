// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/procedures/command_run.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/util/warnings.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/core/request_vectors.h"
#include "engine/statements/front_end.h"
#include "engine/statements/procedures/command_statement.h"
#include "engine/statements/request_digest.h"
#include "engine/statements/statement_write.h"
#include "engine/statements/stored_rows.h"
#include "storage/table/mutation_builder.h"

namespace braid::engine {
namespace {

std::string command_rows_key(const MutateOptions& options) { return options.key + "/rows"; }

}  // namespace

const CommandProcedure& command_of(const CompiledQuery& compiled) {
  const auto call = std::ranges::find_if(compiled.statement().relation, is_command_call);
  return *static_cast<const CommandProcedure*>(
      algebra::as<algebra::ProcedureCall>(*call)->built_in);
}

MutateOptions with_rehearsal(MutateOptions options, std::shared_ptr<write::Rehearsal> rehearsal) {
  auto caller = std::make_shared<Caller>(options.caller != nullptr ? *options.caller
                                                                   : Caller{.may_import = true});
  if (rehearsal->is_rehearsing()) caller->nonce.reset();
  caller->rehearsal = std::move(rehearsal);
  options.caller = std::move(caller);
  return options;
}

void store_command_rows(GraphCore& core, const MutateOptions& options, const Receipt& receipt,
                        std::string section, Position read_at) {
  if (section.empty() || receipt.replayed || receipt.key_valid_until_ms == 0) return;
  WriteOptions marker;
  marker.branch = options.branch;
  marker.actor = options.actor;
  marker.key = command_rows_key(options);
  if (const auto gateway = core.enter(write::Method::mutate, marker))
    static_cast<void>(gateway->append_marker("rows", marker, std::move(section), read_at).ok());
}

CommandRun::CommandRun(GraphCore& core, const CompiledQuery& compiled, MutateOptions options,
                       std::shared_ptr<write::Rehearsal> rehearsal)
    : core_(core),
      compiled_(compiled),
      options_(std::move(options)),
      rehearsal_(std::move(rehearsal)),
      graph_(Handles::graph(core.shared_from_this(), options_.caller)),
      request_(request_for_write(core, options_)) {
  while (!is_command_call(relation()[index_])) ++index_;
  request_.now = rehearsal_->draws().now;
  request_.random_seed = ~rehearsal_->draws().random_seed;  // not that of a mutation in its options
}

Status CommandRun::begin(const QueryText& query, const Parameters& parameters, StagingArea* area) {
  std::string storage;
  name_ = result_name(options_.branch, statement_digest(identified(query, storage), parameters));
  BRAID_TRY(Permit(graph_).check(need::read(options_.branch)));
  BRAID_TRY(core_.writer());
  area_ = area;
  if (area == nullptr) {
    BRAID_ASSIGN(head_, core_.snapshot(options_.branch, options_.caller));
    if (head_->catalog().get() != compiled_.catalog() &&
        !head_->catalog()->schema().shares_types_with(compiled_.catalog()->schema())) {
      return Error(ErrorCode::read_set_changed,
                   "a concurrent commit changed the schema; run the statement again");
    }
  }
  BRAID_ASSIGN(request_.parameters, compiled_.bind(parameters));
  embed_search_text(core_, request_);
  return Unit{};
}

Result<BoundCommand> CommandRun::bind() {
  algebra::Statement start = compiled_.statement();
  while (start.relation.size() > index_ + 1) start.relation.pop_back();
  start.outputs.clear();
  BoundCommand bound;
  const auto take_arguments = [&](apoc::Routine& routine) -> Status {
    BRAID_ASSIGN(bound,
                 command_of(compiled_).bind(routine, {graph_, core_.graph(), options_.branch}));
    return Unit{};
  };
  BRAID_TRY(run(std::move(start), take_arguments));
  return bound;
}

Result<StatementResult> CommandRun::rehearse(const BoundCommand& command) {
  std::optional<StagingArea> own;
  rehearsal_->begin_rehearsal([&](const DomainRequest& request, commit::Promise& promise) {
    if (area_ == nullptr && !own) own.emplace(*head_);
    return (own ? *own : *area_).stage_operation(request, &promise);
  });
  const MutateOptions how = with_rehearsal(options_, rehearsal_);
  Graph graph = Handles::graph(core_.shared_from_this(), how.caller);
  Result<StatementResult> done = command.run(graph, how);
  if (!done) return done.error().at(call().span);
  if (done->receipt.replayed && !command.replays_rows) {
    BRAID_ASSIGN(done->returned, replayed());
    return done;
  }
  for (std::vector<Value>& row : done->returned.rows) {
    for (Value& cell : row) rehearsal_->blank_unassigned(cell);
  }
  BRAID_ASSIGN(QueryResult result, result_of(done->returned.rows));
  done->returned.columns = std::move(result.columns);
  done->returned.rows = std::move(result.rows);
  return done;
}

Result<StatementResult> CommandRun::execute(const BoundCommand& command) {
  if (!command.commits_batches && index_ + 1 < relation().size()) BRAID_TRY(rehearse(command));
  Result<StatementResult> done = command.run(graph_, options_);
  if (!done) return done.error().at(call().span);
  // A write that changes no branch reports the version that the statement has read.
  if (done->receipt.version == Version{} && head_ != nullptr)
    done->receipt.version = head_->branch().version;
  if (done->receipt.replayed && !command.replays_rows) {
    BRAID_ASSIGN(done->returned, replayed());
    return done;
  }
  // An error would tell the client that nothing was committed.
  Result<QueryResult> result = result_of(done->returned.rows);
  if (!result && command.commits_batches) {  // such as a guard on the number of failed batches
    if (!done->receipt.commit) return result.error();
    return result.error()
        .with("committed", "true")
        .with("remedy", "the batches before this error are committed");
  }
  if (result && !command.replays_rows)
    store_command_rows(core_, options_, done->receipt, section_of(*result), head_->root().position);
  done->returned.columns = compiled_.columns();
  done->returned.rows = result ? std::move(result->rows) : runtime::Rows();
  if (!result) {
    done->returned.warnings.push_back(base::note(
        "rows_not_computed",
        "the change is committed, but the statement has no rows: " + result.error().message()));
  }
  return done;
}

std::string CommandRun::section_of(const QueryResult& result) const {
  commit::ReturnedRowsWriter rows;
  if (stores_rows(options_)) rows.add(name_, result);
  return returned_section(rows, options_.caller.get(), reads_, RowVersions::kAny);
}

Result<QueryResult> CommandRun::replayed() const {
  if (compiled_.columns().empty()) return QueryResult();
  BRAID_ASSIGN(const StoredRows stored,
               StoredRows::of_key(core_, command_rows_key(options_), options_.actor));
  return stored.get(options_, name_);
}

Result<QueryResult> CommandRun::result_of(const runtime::Rows& yielded) {
  algebra::Statement whole = compiled_.statement();
  algebra::as<algebra::ProcedureCall>(whole.relation[index_])->arguments.clear();
  const auto yield = [&](apoc::Routine& routine) { return emit_values(routine, yielded); };
  BRAID_ASSIGN(runtime::Rows rows, run(std::move(whole), yield));
  return QueryResult{compiled_.columns(), std::move(rows)};
}

Result<runtime::Rows> CommandRun::run(algebra::Statement statement, apoc::Routine::Body body) {
  const runtime::BuiltInProcedure stand_in = apoc::define(*call().built_in, std::move(body));
  algebra::as<algebra::ProcedureCall>(statement.relation[index_])->built_in = &stand_in;
  if (area_ != nullptr) return run_in_area(statement);
  runtime::Source source = head_->source();
  runtime::Request request = request_;
  note_other_reads(source, request, reads_);
  BRAID_ASSIGN(const algebra::Statement plan,
               runtime::make_plan(statement, source, request_.options,
                                  datum::Budget(request_.clock, request_.limits)));
  return runtime::Execution(plan, source, std::move(request)).collect();
}

Result<runtime::Rows> CommandRun::run_in_area(const algebra::Statement& statement) {
  BRAID_ASSIGN(const write::Writer* const writer, core_.writer());
  runtime::Rows rows;
  BRAID_TRY(area_->stage_rows([&](const table::Image& image) -> Result<table::BuiltChanges> {
    exec::ImageViews views(core_.views());
    views.defer_visibility_reads();
    runtime::Source source{image, views, core_.fragments().indexes(), nullptr, &core_.segments()};
    source.origin = [&] { return origin_of(core_, options_.caller, image, false); };
    source.read_domain = [&](const DomainRequest& read) {
      return Permit(graph_).read_domain(read, [&] { return area_->read(read); });
    };
    runtime::Request request = request_;
    request.first_id.emplace();  // makes it record its reads
    note_other_reads(source, request, *area_->domain_reads());
    BRAID_ASSIGN(const algebra::Statement plan,
                 runtime::make_plan(statement, source, request_.options,
                                    datum::Budget(request_.clock, request_.limits)));
    runtime::Execution execution(plan, source, std::move(request));
    BRAID_ASSIGN(rows, execution.collect());
    return execution.changes(table::MutationBuilder(image, {writer->hash_salt()}));
  }));
  return rows;
}

}  // namespace braid::engine
