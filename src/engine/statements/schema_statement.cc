// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/schema_statement.h"

#include <utility>

#include "base/util/ascii.h"
#include "base/util/warnings.h"
#include "engine/core/graph_core.h"
#include "engine/core/merges.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/front_end.h"
#include "engine/statements/query_run.h"
#include "engine/statements/statement_write.h"
#include "query/lang/cypher/schema_command.h"
#include "txn/migration/named_operation.h"

namespace braid::engine {
namespace {

Status check_schema_permission(GraphCore& core, const MutateOptions& options) {
  BRAID_TRY(Permit(core, options.caller)
                .check(need::on_target(Action::kSchemaApply, {}, options.branch, "apply_schema")));
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  return writer->authorise(write::Method::apply_schema, options);
}

Result<schema::NamedEdit> evaluate_command(GraphCore& core, const cypher::SchemaCommand& command,
                                           const Parameters& parameters,
                                           const MutateOptions& options) {
  if (command.settings.empty()) return cypher::bind_command(command, parameters, {});
  QueryOptions limits;
  if (options.memory_bytes_max != 0) limits.memory_bytes_max = options.memory_bytes_max;
  limits.time_ms_max = options.time_ms_max;
  limits.cancellation = options.cancellation;
  const std::string text = "RETURN " + command.settings + " AS settings";
  BRAID_ASSIGN(const auto head, core.snapshot(options.branch, options.caller));
  BRAID_ASSIGN(const QueryResult result,
               collect_query(*head, {text, {}, Language::kCypher}, parameters, limits));
  return cypher::bind_command(command, parameters, result.rows.front().front());
}

/// Nullopt unless the caller may read the schema, and the statement would leave it as it is.
std::optional<std::vector<Warning>> warnings_if_idle(GraphCore& core, const CompiledQuery& compiled,
                                                     const Parameters& parameters,
                                                     const MutateOptions& options) {
  const auto head = head_catalog(core, options.branch);
  if (!head || !Permit(core, options.caller).check(need::read(options.branch)) ||
      !compiled.bind(parameters))
    return std::nullopt;
  const auto edit = evaluate_command(core, *compiled.schema_command(), parameters, options);
  if (!edit) return std::nullopt;
  schema::Document document = (*head)->schema().document();
  auto warnings = schema::apply_edits((*head)->schema(), document, {&*edit, 1});
  if (!warnings || document.named != (*head)->schema().document().named) return std::nullopt;
  return *std::move(warnings);
}

}  // namespace

std::shared_ptr<const CompiledQuery> find_schema_statement(GraphCore& core, const QueryText& query,
                                                           std::string_view branch) {
  if (query.language != Language::kCypher) return nullptr;
  if (query.text.size() > QueryCache::kTextBytesMax) {  // it would be compiled twice
    const std::string text = base::lower_case(query.text);
    if (text.find("index") == std::string::npos && text.find("constraint") == std::string::npos)
      return nullptr;
  }
  const auto catalog = head_catalog(core, branch);
  if (!catalog) return nullptr;
  const auto compiled = queries_of(core).compile(query, *catalog);
  return compiled && (*compiled)->schema_command() != nullptr ? *compiled : nullptr;
}

bool is_optional_schema_statement(const CompiledQuery& compiled) {
  const cypher::SchemaCommand* const command = compiled.schema_command();
  return command != nullptr && command->edit.creates_range_index() &&
         compiled.catalog()->schema().is_schemaless();
}

Warning skipped_index_warning(const Error& cause) {
  return base::note("skipped_index", "the index was not declared (" + cause.message() +
                                         "); a schemaless graph indexes every property without it");
}

Error schema_statement_not_alone() {
  return Error(ErrorCode::unsupported,
               "a transaction that creates or drops indexes or constraints can otherwise only "
               "query the graph")
      .with("reason", "ForbiddenDueToTransactionType")
      .with("remedy", "run these statements in a transaction of their own");
}

Result<BoundSchemaStatement> bind_schema_statement(GraphCore& core, const CompiledQuery& compiled,
                                                   const Parameters& parameters,
                                                   const MutateOptions& options) {
  const cypher::SchemaCommand& command = *compiled.schema_command();
  const Status allowed = check_schema_permission(core, options);
  if (!allowed && allowed.error().code() == ErrorCode::denied) {
    if (auto warnings = warnings_if_idle(core, compiled, parameters, options))
      return BoundSchemaStatement{std::nullopt, *std::move(warnings)};
    if (is_optional_schema_statement(compiled))
      return BoundSchemaStatement{std::nullopt, {skipped_index_warning(allowed.error())}};
  }
  if (!allowed) return allowed.error();
  BRAID_TRY(compiled.bind(parameters));
  Result<schema::NamedEdit> edit = evaluate_command(core, command, parameters, options);
  if (!edit) return edit.error().at(command.edit.declaration.span);
  return BoundSchemaStatement{*std::move(edit), {}};
}

Result<QueryResult> preview_edit(std::shared_ptr<const schema::Catalog>& catalog,
                                 const schema::NamedEdit& edit) {
  schema::Document document = catalog->schema().document();
  QueryResult result;
  BRAID_ASSIGN(result.warnings, schema::apply_edits(catalog->schema(), document, {&edit, 1}));
  result.counts = merge::count_named_changes(catalog->schema().document(), document);
  BRAID_ASSIGN(schema::Catalog edited, catalog->with_named(document.named, catalog->next_id()));
  catalog = std::make_shared<const schema::Catalog>(std::move(edited));
  return result;
}

Result<StatementResult> commit_schema_edits(GraphCore& core, write::Method method,
                                            std::span<const schema::NamedEdit> edits,
                                            const base::Digest& request,
                                            const MutateOptions& options,
                                            const merge::ReadsCheck& check_reads) {
  history::Store store = core.store();
  store.budget =
      std::make_shared<base::Budget>(core.env().clock, request_for_write(core, options).limits);
  return run_schema_change(core, options.branch, [&]() -> Result<StatementResult> {
    BRAID_ASSIGN(const write::Gateway gateway, core.enter(method, options));
    return merge::commit_named_edits(gateway, store, edits, request, options, check_reads);
  });
}

Result<StatementResult> execute_schema_statement(GraphCore& core, const CompiledQuery& compiled,
                                                 const QueryText& query,
                                                 const Parameters& parameters,
                                                 const MutateOptions& options) {
  BRAID_ASSIGN(BoundSchemaStatement bound,
               bind_schema_statement(core, compiled, parameters, options));
  if (bound.edit) {
    return commit_schema_edits(core, write::Method::mutate, {&*bound.edit, 1},
                               statement_digest(query, parameters), options);
  }
  // An empty write, so that the key, fence and preconditions apply.
  write::WriteRequest idle;
  idle.digest = statement_digest(query, parameters);
  idle.plan = [](const auto&) -> Result<write::WriteRequest::Plan> {
    return write::WriteRequest::Plan{
        [](const table::Image&) -> Result<table::BuiltChanges> { return table::BuiltChanges(); }};
  };
  StatementResult result;
  BRAID_ASSIGN(result.receipt, core.write(idle, options));
  result.returned.warnings = std::move(bound.warnings);
  return result;
}

}  // namespace braid::engine
