// SPDX-License-Identifier: Apache-2.0
// Graph::mutate and Graph::commit: from a text to a change that is committed like any other.
#include <algorithm>
#include <optional>
#include <string>

#include "base/util/references.h"
#include "engine/core/graph_calls.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/core/vector_warnings.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/front_end.h"
#include "engine/statements/import/in_transactions.h"
#include "engine/statements/procedures/command_statement.h"
#include "engine/statements/request_digest.h"
#include "engine/statements/schema_statement.h"
#include "engine/statements/statement_write.h"
#include "engine/statements/stored_rows.h"
#include "query/lang/gq/compile.h"
#include "query/runtime/table_writes.h"
#include "storage/table/mutation_builder.h"
#include "txn/write/write_operation.h"

namespace braid::engine {
namespace {

Status check_confirmed(const ir::Mutation& mutation, bool all) {
  for (const ir::Statement& statement : mutation.statements) {
    if (all || statement.where || statement.kind == ir::Statement::Kind::insert) continue;
    return Error(ErrorCode::confirmation_required,
                 statement.kind == ir::Statement::Kind::update
                     ? "an update without `where` changes every row"
                     : "a delete without `where` removes every row")
        .with("query", mutation.name);
  }
  return Unit{};
}

/// The writes of a .gq mutation, under MutateOptions::replace_on_insert.
std::shared_ptr<const algebra::TableWrites> table_writes_of(
    const std::shared_ptr<const CompiledQuery>& compiled, const MutateOptions& options) {
  if (!options.replace_on_insert) return {compiled, &compiled->table_writes()};
  const schema::Schema& schema = compiled->catalog()->schema();
  auto out = std::make_shared<algebra::TableWrites>(compiled->table_writes());
  for (algebra::TableWrite& each : out->writes) {
    if (each.kind != algebra::TableWrite::Kind::insert) continue;
    const schema::RecordType& type = *table::type_of(schema, each.table);
    const schema::NodeType* const node = schema.node_type(each.table);
    constexpr auto kProperty = &algebra::TableWrite::Assignment::property;
    for (std::size_t i = 0; i < type.properties.size(); ++i) {
      const bool is_computed = node != nullptr && node->embed_of(i) != nullptr;
      const schema::Property& property = type.properties[i];
      if ((property.type.nullable || !property.default_value.is_null()) && !is_computed &&
          std::ranges::count(each.assignments, i, kProperty) == 0) {
        each.assignments.push_back({i, algebra::literal({})});
      }
    }
  }
  return out;
}

// Where the end of an edge that an insert makes was written; nothing of other fields.
std::optional<SourceSpan> place_of_end(const ir::Statement& insert, const Error& error) {
  const std::string* const field = error.detail("field");
  if (field == nullptr || insert.row.kind != ir::Variable::Kind::edge) return std::nullopt;
  const auto& end = *field == "from" ? insert.from : insert.to;
  const bool is_end = *field == "from" || *field == "to";
  return is_end && end && end->span.length > 0 ? std::optional(end->span) : std::nullopt;
}

// `error` as whoever wrote the text knows it. An id that was drawn for a row which is not made is
// known to nobody, and the number of a statement says nothing where there is one, or its place.
// Damage names rows of files, and stays as it is.
Error in_text(const Error& error, const ir::Mutation& mutation,
              const std::vector<std::string>& fresh_ids) {
  const std::string* const ordinal = error.detail("row");
  if (ordinal == nullptr || error.kind() == ErrorKind::kCorrupt) return error;
  const std::size_t index = std::stoull(*ordinal);
  if (index >= mutation.statements.size()) return error;
  const auto place = place_of_end(mutation.statements[index], error);
  const bool is_known = place || mutation.statements.size() == 1;
  Error out = Error(error.code(), error.message()).because(error.reason());
  for (const auto& [name, value] : error.details()) {
    const bool says_nothing = name == "row" ? is_known : name == "id" && value == fresh_ids[index];
    if (!says_nothing) out = out.with(name, base::marked_text(error, value));
  }
  return place ? out.at(*place) : out;
}

Result<Receipt> mutate_text(GraphCore& core, std::string_view text, const Parameters& parameters,
                            const MutateOptions& options) {
  if (is_branch_statement(text, options.language)) {
    BRAID_ASSIGN(StatementResult done, execute_branch_statement(core, text, parameters, options));
    return std::move(done.receipt);
  }
  const auto commit = [&](const QueryText& query) -> Result<Receipt> {
    if (runs_in_transactions(query)) {
      BRAID_ASSIGN(StatementResult done, execute_in_transactions(core, query, parameters, options));
      return std::move(done.receipt);
    }
    if (const auto compiled = find_schema_statement(core, query, options.branch)) {
      BRAID_ASSIGN(StatementResult done,
                   execute_schema_statement(core, *compiled, query, parameters, options));
      return std::move(done.receipt);
    }
    if (!uses_front_end(query.language))
      return write_alone(core, mutation_request(core, query, parameters, options), options);
    BRAID_ASSIGN(const bool writes, front_end_writes(query));
    if (!writes) {
      return Error(ErrorCode::bad_request, "this query changes nothing; run it as a query")
          .with("method", "query");
    }
    BRAID_ASSIGN(StatementResult done, front_end_execute(core, query, parameters, options));
    return std::move(done.receipt);
  };
  std::string storage;
  return commit(identified({text, options.name, options.language}, storage));
}

Result<StatementResult> commit_mutation(GraphCore& core, const QueryText& query,
                                        const Transaction& transaction,
                                        const MutateOptions& options, bool wants_rows) {
  if (transaction.operations.empty()) {
    if (const auto compiled = find_schema_statement(core, query, options.branch))
      return execute_schema_statement(core, *compiled, query, transaction.parameters, options);
  }
  StatementResult result;
  if (wants_rows) {
    const Status may_read = returns_rows(core, query, options.branch)
                                ? Permit(core, options.caller).check(need::read(options.branch))
                                : Status(Unit{});
    if (may_read)
      return write_with_rows(core, query, transaction.parameters, options, transaction.operations);
    if (may_read.error().kind() != ErrorKind::kDenied) return may_read.error();
    result.returned = unavailable_rows("this caller may not read the branch");
  }
  write::WriteRequest request = mutation_request(core, query, transaction.parameters, options);
  request.operations = transaction.operations;
  BRAID_ASSIGN(result.receipt, write_alone(core, std::move(request), options));
  return result;
}

Result<StatementResult> commit_with_operations(const Graph& graph, const Transaction& transaction,
                                               const MutateOptions& given, bool wants_rows) {
  const Permit permit(graph);
  const auto commit = [&](GraphCore& core) -> Result<StatementResult> {
    BRAID_ASSIGN(const write::Writer* const side, core.writer());
    const auto options = permit.options(given);
    if (transaction.mutation) {
      std::string storage;
      return commit_mutation(
          core, identified({*transaction.mutation, given.name, given.language}, storage),
          transaction, *options, wants_rows);
    }
    StatementResult result;
    BRAID_ASSIGN(result.receipt, write::commit_operations(*side, transaction.operations, *options));
    return result;
  };
  const std::string_view method = transaction.mutation ? "mutate" : "commit";
  return permit.run({need::operations(transaction.operations, method),
                     need::change(given.branch, method)
                         .only_if(transaction.mutation || transaction.operations.empty())},
                    commit);
}

}  // namespace

write::WriteRequest mutation_request(GraphCore& core, const QueryText& query,
                                     const Parameters& parameters, const MutateOptions& options,
                                     const std::shared_ptr<QueryResult>& returned) {
  write::WriteRequest request;
  request.method = write::Method::mutate;
  request.digest = statement_digest(query, parameters);
  if (core.embedder() != nullptr || options.given_vectors)
    request.vectors =
        make_vector_table(core, request_for_write(core, options).limits, options.given_vectors);
  request.plan = [&, query, returned,
                  vectors = request.vectors](const std::shared_ptr<const schema::Catalog>& catalog)
      -> Result<write::WriteRequest::Plan> {
    BRAID_ASSIGN(const auto compiled, queries_of(core).compile(query, catalog));
    if (compiled->is_query()) {
      return Error(ErrorCode::bad_request, "this query changes nothing; run it as a query")
          .with("method", "query");
    }
    const ir::Mutation* const found = compiled->gq_mutation();
    if (found == nullptr)
      return plan_statement(core, compiled, parameters, options, returned, vectors);
    BRAID_TRY(check_confirmed(*found, options.all));
    BRAID_ASSIGN(std::vector<Value> values, gq::bind(found->parameters, parameters));
    std::vector<std::string> fresh_ids;
    for (std::size_t i = 0; i < found->statements.size(); ++i) {
      fresh_ids.push_back(env::make_ulid(core.env().clock, core.env().random).to_string());
    }
    auto plan = repeatable_plan(options, write::WhenTouched::kPreparedAgain);
    // Whoever asks again gets the same time and ids (T6).
    plan.build = [&core, compiled, found, vectors, returned, values = std::move(values),
                  writes = table_writes_of(compiled, options), fresh_ids = std::move(fresh_ids),
                  asked = request_for_write(core, options), allowance = plan.allowance](
                     const table::Image& image) -> Result<table::BuiltChanges> {
      runtime::Request how = asked;
      how.limits = limits_of_run(*allowance, std::move(how.limits));
      if (returned != nullptr) returned->warnings.clear();
      table::MutationBuilder builder(
          image, {.hash_salt = (*core.writer())->hash_salt(),
                  .vectors = vectors.get(),
                  .warnings = returned != nullptr ? &returned->warnings : nullptr});
      const datum::Budget budget(how.clock, how.limits);
      builder.watch([&budget] { return budget.poll(); });
      const auto applied = runtime::apply_writes(
          writes, {values, fresh_ids, core.views(), core.fragments().indexes()}, how, image,
          builder);
      if (!applied) {
        core.views().note_failure(applied.error());
        return in_text(applied.error(), *found, fresh_ids);
      }
      auto built = std::move(builder).finish();
      if (!built) return in_text(built.error(), *found, fresh_ids);
      return built;
    };
    return plan;
  };
  return request;
}

}  // namespace braid::engine

namespace braid {

Result<Receipt> Graph::mutate(std::string_view text, const Parameters& parameters,
                              const MutateOptions& options) {
  const engine::Permit permit(*this);
  // A branch statement calls the other methods of this handle.
  const bool is_about_branches =
      caller_ != nullptr && engine::is_branch_statement(text, options.language);
  return permit.run(
      {need::checked_by("Graph::mutate")}, [&](engine::GraphCore& core) -> Result<Receipt> {
        const auto own = permit.options(options);
        const engine::QueryText query{text, options.name, options.language};
        if (const auto command = engine::find_command(core, query, options.branch)) {
          BRAID_ASSIGN(StatementResult done,
                       engine::execute_command(core, *command, query, parameters, *own));
          return std::move(done.receipt);
        }
        BRAID_TRY(permit.check(need::change(options.branch, "mutate").only_if(!is_about_branches)));
        return engine::mutate_text(core, text, parameters, *own);
      });
}

Result<Receipt> Graph::commit(const Transaction& transaction, const MutateOptions& options) {
  BRAID_ASSIGN(StatementResult done,
               engine::commit_with_operations(*this, transaction, options, false));
  return std::move(done.receipt);
}

Result<StatementResult> Graph::execute(const Transaction& transaction,
                                       const MutateOptions& options) {
  BRAID_ASSIGN(StatementResult done,
               engine::commit_with_operations(*this, transaction, options, true));
  return engine::with_vector_warnings(std::move(done));
}

}  // namespace braid
