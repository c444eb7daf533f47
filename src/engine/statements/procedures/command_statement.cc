// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/procedures/command_statement.h"

#include <algorithm>
#include <utility>

#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/core/request_vectors.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/front_end.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "engine/statements/request_digest.h"
#include "engine/statements/statement_write.h"
#include "engine/statements/stored_rows.h"
#include "query/lang/cypher/writing_procedures.h"

namespace braid::engine {
namespace {

/// A command's rows are known only after its commit, so a marker with this key stores them.
std::string command_rows_key(const MutateOptions& options) { return options.key + "/rows"; }

/// `read_at` is the position of the snapshot that the statement read. After a failure, a retry says
/// that the rows are unavailable.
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

/// All passes over the statement have the same snapshot, time and random numbers.
class CommandRun {
 public:
  CommandRun(GraphCore& core, const CompiledQuery& compiled, const MutateOptions& options)
      : core_(core),
        compiled_(compiled),
        options_(options),
        graph_(Handles::graph(core.shared_from_this(), options.caller)),
        request_(request_for_write(core, options)) {
    while (!is_command_call(relation()[index_])) ++index_;
  }

  /// Evaluates the arguments, once.
  Result<BoundCommand> bind(const QueryText& query, const Parameters& parameters) {
    std::string storage;
    name_ = result_name(options_.branch, statement_digest(identified(query, storage), parameters));
    BRAID_TRY(Permit(graph_).check(need::read(options_.branch)));
    BRAID_TRY(core_.writer());
    BRAID_ASSIGN(head_, core_.snapshot(options_.branch, options_.caller));
    if (head_->catalog().get() != compiled_.catalog() &&
        !head_->catalog()->schema().shares_types_with(compiled_.catalog()->schema())) {
      return Error(ErrorCode::read_set_changed,
                   "a concurrent commit changed the schema; run the statement again");
    }
    BRAID_ASSIGN(request_.parameters, compiled_.bind(parameters));
    request_.random_seed = core_.env().random.u64();
    embed_search_text(core_, request_);
    algebra::Statement start = compiled_.statement();
    while (start.relation.size() > index_ + 1) start.relation.pop_back();
    start.outputs.clear();
    BoundCommand bound;
    const auto take_arguments = [&](apoc::Routine& routine) -> Status {
      const auto* const command = static_cast<const CommandProcedure*>(call().built_in);
      BRAID_ASSIGN(bound, command->bind(routine, {graph_, core_.graph(), options_.branch}));
      return Unit{};
    };
    BRAID_TRY(run(std::move(start), take_arguments));
    return bound;
  }

  Result<QueryResult> preview(const BoundCommand& command) {
    const Result<runtime::Rows> rows = command.preview(graph_, options_);
    // A retry finds the effect of its first attempt, so the key is looked up after the preview.
    if (!options_.key.empty() && !command.replays_rows &&
        (rows || rows.error().kind() != ErrorKind::kDenied)) {
      BRAID_ASSIGN(const auto use, graph_.find_key(options_.key, options_.actor));
      if (use) return replayed();
    }
    if (!rows) return rows.error().at(call().span);
    return result_of(*rows);
  }

  Result<StatementResult> execute(const BoundCommand& command) {
    if (command.preview && index_ + 1 < relation().size()) BRAID_TRY(preview(command));
    Result<StatementResult> done = command.commit(graph_, options_);
    if (!done) return done.error().at(call().span);
    if (done->receipt.replayed && !command.replays_rows) {
      BRAID_ASSIGN(done->returned, replayed());
      return done;
    }
    // An error would tell the client that nothing was committed.
    Result<QueryResult> result = result_of(done->returned.rows);
    if (!result && !command.preview) {  // such as a guard on the number of failed batches
      if (!done->receipt.commit) return result.error();
      return result.error()
          .with("committed", "true")
          .with("remedy", "the batches before this error are committed");
    }
    if (result && !command.replays_rows)
      store_command_rows(core_, options_, done->receipt, section_of(*result), read_at());
    done->returned.columns = compiled_.columns();
    done->returned.rows = result ? std::move(result->rows) : runtime::Rows();
    if (!result) {
      done->returned.warnings.push_back("the change is committed, but the statement has no rows: " +
                                        result.error().message());
    }
    return done;
  }

  Position read_at() const { return head_->root().position; }
  std::string section_of(const QueryResult& result) const {
    commit::ReturnedRowsWriter rows;
    if (stores_rows(options_)) rows.add(name_, result);
    return returned_section(rows, options_.caller.get(), reads_, RowVersions::kAny);
  }

 private:
  Result<QueryResult> replayed() const {
    if (compiled_.columns().empty()) return QueryResult();
    BRAID_ASSIGN(const StoredRows stored,
                 StoredRows::of_key(core_, command_rows_key(options_), options_.actor));
    return stored.get(options_, name_);
  }

  const algebra::Relation& relation() const { return compiled_.statement().relation; }
  const algebra::ProcedureCall& call() const {
    return *algebra::as<algebra::ProcedureCall>(relation()[index_]);
  }

  Result<QueryResult> result_of(const runtime::Rows& yielded) {
    algebra::Statement whole = compiled_.statement();
    algebra::as<algebra::ProcedureCall>(whole.relation[index_])->arguments.clear();
    const auto yield = [&](apoc::Routine& routine) { return emit_values(routine, yielded); };
    BRAID_ASSIGN(runtime::Rows rows, run(std::move(whole), yield));
    return QueryResult{compiled_.columns(), std::move(rows)};
  }

  /// With `body` in place of the command.
  Result<runtime::Rows> run(algebra::Statement statement, apoc::Routine::Body body) {
    const runtime::BuiltInProcedure stand_in = apoc::define(*call().built_in, std::move(body));
    algebra::as<algebra::ProcedureCall>(statement.relation[index_])->built_in = &stand_in;
    runtime::Source source = head_->source();
    runtime::Request request = request_;
    note_other_reads(source, request, reads_);
    BRAID_ASSIGN(const algebra::Statement plan,
                 runtime::make_plan(statement, source, request_.options,
                                    datum::Budget(request_.clock, request_.limits)));
    return runtime::Execution(plan, source, std::move(request)).collect();
  }

  GraphCore& core_;
  const CompiledQuery& compiled_;
  const MutateOptions& options_;
  Graph graph_;
  runtime::Request request_;
  /// Of the command among the operators.
  std::size_t index_ = 0;
  std::shared_ptr<const SnapshotCore> head_;
  /// Of the stored result.
  std::string name_;
  commit::DomainReads reads_;
};

}  // namespace

bool is_command_call(const algebra::Operator& op) {
  const auto* const call = algebra::as<algebra::ProcedureCall>(op);
  return call != nullptr && call->built_in != nullptr &&
         cypher::is_command_procedure(call->built_in->name);
}

std::shared_ptr<const CompiledQuery> find_command(GraphCore& core, const QueryText& query,
                                                  std::string_view branch) {
  const auto may_name = [&query](std::string_view name) {
    return query.text.find(name.substr(0, name.find('.'))) != std::string_view::npos;
  };
  if (query.language != Language::kCypher ||
      std::ranges::none_of(cypher::kCommandProcedures, may_name))
    return nullptr;
  const auto catalog = head_catalog(core, branch);
  if (!catalog) return nullptr;
  const auto compiled = queries_of(core).compile(query, *catalog);
  return compiled && (*compiled)->calls_command() ? *compiled : nullptr;
}

Error command_not_alone() {
  return Error(ErrorCode::unsupported,
               "a procedure that changes branches, merge requests or the schema cannot share a "
               "transaction")
      .with("reason", "ForbiddenDueToTransactionType")
      .with("remedy", "run its statement on its own");
}

Result<StagedCommand> stage_command(GraphCore& core, const CompiledQuery& compiled,
                                    const QueryText& query, const Parameters& parameters,
                                    const MutateOptions& options) {
  CommandRun run(core, compiled, options);
  BRAID_ASSIGN(BoundCommand command, run.bind(query, parameters));
  if (command.needs_auto_commit) {
    return Error(ErrorCode::unsupported,
                 "a procedure that takes a lease cannot run in a transaction")
        .with("remedy", "run its statement on its own, as with session.run() of a Neo4j driver");
  }
  StagedCommand staged;
  if (!command.preview) {
    // Drivers wrap every statement in a transaction, and Neo4j commits these batches at once too.
    if (options.caller == nullptr || !options.caller->has_bolt_results) {
      return Error(ErrorCode::unsupported,
                   "a procedure that commits batches cannot run in a transaction")
          .with("remedy", "run its statement on its own");
    }
    BRAID_ASSIGN(StatementResult done, run.execute(command));
    staged.preview = std::move(done.returned);
    staged.has_committed = done.receipt.commit.has_value();
    staged.commit = [receipt = done.receipt](GraphCore&, const MutateOptions&) {
      return Result<Receipt>(receipt);
    };
    return staged;
  }
  BRAID_ASSIGN(staged.preview, run.preview(command));
  staged.commit = [apply = std::move(command.commit),
                   section = command.replays_rows ? "" : run.section_of(staged.preview),
                   read_at = run.read_at()](GraphCore& owner,
                                            const MutateOptions& how) -> Result<Receipt> {
    Graph graph = Handles::graph(owner.shared_from_this(), how.caller);
    BRAID_ASSIGN(StatementResult done, apply(graph, how));
    store_command_rows(owner, how, done.receipt, section, read_at);
    return std::move(done.receipt);
  };
  return staged;
}

Result<StatementResult> execute_command(GraphCore& core, const CompiledQuery& compiled,
                                        const QueryText& query, const Parameters& parameters,
                                        const MutateOptions& options) {
  CommandRun run(core, compiled, options);
  BRAID_ASSIGN(const BoundCommand command, run.bind(query, parameters));
  return run.execute(command);
}

}  // namespace braid::engine
