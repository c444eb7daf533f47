// SPDX-License-Identifier: Apache-2.0
#include "engine/api/query_routes.h"

#include <utility>

#include "engine/api/query_response.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/api/typed_json.h"
#include "engine/core/access/permit.h"
#include "engine/operations/call.h"
#include "engine/operations/reports.h"
#include "engine/operations/vector_fields.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/parameter_notation.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

template <Status (*Reply)(Call&, StatementText)>
Status handle_statement(Call& call) {
  BRAID_ASSIGN(StatementText statement, sent_statement(call));
  if (statement.language == Language::kSql)
    call.graph() = engine::with_actor(call.graph(), call.actor());
  return Reply(call, std::move(statement));
}

}  // namespace

Result<StatementText> sent_statement(const Call& call) {
  const Value* const settings = call.field("settings");
  if (settings != nullptr && !settings->as<Value::Object>()->names.empty()) {
    return Error(ErrorCode::unsupported, "session settings are not supported; remove \"settings\"")
        .with("field", "settings");
  }
  StatementText out{*call.field("query")->as<std::string>(), call.text("name"),
                    requested_language(call), requested_parameters(call)};
  BRAID_ASSIGN(out.parameters, typed_parameters(call, std::move(out.parameters)));
  if (!call.flag(kTypedValues)) engine::note_plain_json(out.parameters, out.language);
  out.shown_name = out.name;
  return out;
}

Status reply_with_write(Call& call, StatementText statement) {
  BRAID_ASSIGN(const MutateOptions options, requested_mutation(call, statement.language));
  BRAID_ASSIGN(const engine::Script script, statement.script());
  if (!call.flag(kTypedValues)) engine::note_plain_json(statement.parameters, script.language());
  BRAID_ASSIGN(StatementResult result,
               script.execute(call.graph(), statement.parameters, options, {}));
  statement.text = script.statement(script.size() - 1).text;
  const Receipt receipt = result.receipt;
  Status sent = engine::guarded([&] {
    return reply_with_written(call, statement, options, std::move(result),
                              engine::is_branch_statement(statement.text, statement.language));
  });
  if (sent || !ops::is_recorded(receipt)) return sent;
  return ops::unprinted_commit(ops::receipt_object(receipt), sent.error());
}

Status reply_with_written(Call& call, const StatementText& statement, const MutateOptions& options,
                          StatementResult result, bool is_branch) {
  const Receipt& receipt = result.receipt;
  Value::Object body = json::object(
      {{"branch", options.branch},
       {"query_name", statement.shown_name},
       {"affected_nodes", receipt.nodes_inserted + receipt.nodes_updated + receipt.nodes_deleted},
       {"affected_edges", receipt.edges_inserted + receipt.edges_updated + receipt.edges_deleted}});
  add_receipt(body, receipt, options);
  engine::TypedResult rows =
      engine::with_types(std::move(result.returned), call.graph(),
                         {statement.text, statement.name, statement.language}, statement.parameters,
                         options.branch, engine::wrote(receipt));
  const QueryResult& returned = rows.result;
  if (is_branch && !receipt.key.empty() && returned.rows.size() == 1 && !call.flag(kTypedValues)) {
    json::set(body, "outcome", Value::Object{returned.columns, returned.rows.front()});
    rows.result.columns.clear();
  }
  return reply_with_returned(call, std::move(body), std::move(rows));
}

Status reply_with_returned(Call& call, Value::Object body, engine::TypedResult rows) {
  if (!rows.warnings.empty()) json::set(body, "warnings", text_list(rows.warnings));
  if (rows.result.rows_unavailable) json::set(body, "rows_unavailable", true);
  if (call.flag(kTypedValues)) return reply_with_typed(call, body, std::move(rows));
  if (!rows.result.columns.empty()) add_rows(body, std::move(rows.result));
  apply_vectors_field(call, body);
  return call.reply(std::move(body));
}

shape::Fields returned_shape() {
  using shape::integer, shape::list, shape::object, shape::text;
  return {integer("row_count", "The number of rows returned"),
          list(text("columns", "The names of the columns, in order")),
          column_types_field(),
          list(text("warnings", "Probable mistakes in the statement; absent if there are none")),
          list(object("rows", {}, "What the statement returns")),
          rows_unavailable_field(),
          omitted_vectors_field()};
}

shape::Fields write_shape() {
  using shape::integer, shape::join, shape::object, shape::required, shape::text;
  return join(
      {required(text("branch", "The branch of the write")),
       required(text("query_name", "The name of the query; empty if none was given")),
       required(integer("affected_nodes", "The number of nodes inserted, updated or deleted")),
       required(integer("affected_edges", "The number of edges inserted, updated or deleted")),
       object("outcome", {}, "Of a branch statement")},
      join(returned_shape(), receipt_shape()));
}

shape::Field parameters_field() {
  return shape::object("params", {}, "The values of the parameters, by name without $");
}

shape::Field all_field() {
  return shape::flag("all", "Allow a .gq update or delete without `where`");
}

void add_query_routes(Routes& routes) {
  using shape::Fields, shape::branch, shape::join, shape::object, shape::required, shape::text;
  const Fields statement{required(text("query", "The text of the statement")),
                         text("name", "The query to run, if a .gq text has several"),
                         parameters_field(),
                         language_field(),
                         typed_values_field(),
                         object("settings", {}, "Must be empty")};
  routes.push_back({.name = "query",
                    .method = "POST",
                    .path = "/graphs/{graph}/query",
                    .summary = "Run a read query",
                    .body = Route::Body::kJson,
                    .request = join(statement, read_option_fields()),
                    .response = read_shape(),
                    .response_types = row_media_types(),
                    .operation = "query",
                    .handle = handle_statement<reply_with_rows>});
  routes.push_back(
      {.name = "mutate",
       .method = "POST",
       .path = "/graphs/{graph}/mutate",
       .summary = "Run a mutation as one commit",
       .admission = Route::Admission::kWrite,
       .body = Route::Body::kJson,
       .request = join(statement,
                       join({branch(), all_field(),
                             shape::flag("given_vectors", ops::kGivenVectorsHelp), vectors_field()},
                            limit_fields())),
       .response = write_shape(),
       .operation = "mutate",
       .handle = handle_statement<reply_with_write>});
}

}  // namespace braid::api
