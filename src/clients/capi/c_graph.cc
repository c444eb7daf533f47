// SPDX-License-Identifier: Apache-2.0
// The C functions that use a graph.
#include "base/util/utf8.h"
#include "braid/schemaless.h"
#include "clients/capi/c_handles.h"
#include "formats/json/json.h"

namespace braid::capi {
namespace {

using ResultPointer = std::unique_ptr<braid_result>;

local::Options options_of(const braid_options* options) {
  return options == nullptr ? local::Options() : static_cast<const local::Options&>(*options);
}

const Parameters& values_of(const braid_params* params) {
  static const Parameters kNone;
  return params == nullptr ? kNone : params->values;
}

/// As c_call(), for work that makes a handle. `out` is null after a failure.
template <class Handle, class Work>
braid_error* c_make(std::initializer_list<const void*> required, Handle** out, const Work& work) {
  if (out != nullptr) *out = nullptr;
  return c_call(required, [&]() -> Status {
    if (out == nullptr && !std::is_same_v<Handle, braid_result>)
      return Error(ErrorCode::bad_request, "the argument \"out\" is NULL");
    BRAID_ASSIGN(std::unique_ptr<Handle> made, work());
    if (out != nullptr) *out = made.release();
    return Unit{};
  });
}

/// A command has the members of its receipt at the top level, and other routes nest them.
void read_receipt(const Value::Object& body, braid_result& result) {
  using json::member;
  result.commit = member<std::string>(member<Value::Object>(body, "commit"), "graph_commit_id");
  if (json::find(body, "replayed") != nullptr) result.commit = member<std::string>(body, "commit");
  result.replayed = member<bool>(body, "replayed") ||
                    member<bool>(member<Value::Object>(body, "receipt"), "replayed");
}

Result<ResultPointer> rows_result(Result<Table> rows, Value::Object body = {}) {
  if (!rows) return rows.error();
  auto result = std::make_unique<braid_result>();
  if (!rows->warnings.empty())
    json::set(body, "warnings", Value::List(rows->warnings.begin(), rows->warnings.end()));
  if (!body.names.empty()) result->json = json::to_text(body);
  result->table = std::make_shared<const Table>(*std::move(rows));
  return result;
}

Result<ResultPointer> write_result(Result<Written> written) {
  if (!written) return written.error();
  const Value::Object body = receipt_fields(written->receipt);
  BRAID_ASSIGN(ResultPointer result, rows_result(std::move(written->rows), body));
  read_receipt(body, *result);
  return result;
}

Result<ResultPointer> route_result(braid_graph* graph, local::RouteRequest request,
                                   const braid_options* options) {
  BRAID_ASSIGN(local::RouteResponse response,
               graph->connection->call(std::move(request), options_of(options)));
  if (response.status >= 400)
    return Error(ErrorCode::internal, "the route failed").with(kResponseDetail, response.body);
  BRAID_ASSIGN(ResultPointer result, rows_result(Table()));
  if (const auto* const body = response.value.as<Value::Object>()) {
    read_receipt(*body, *result);
  } else if (const auto parsed = json_object(response.body.c_str())) {  // rows with `typed_values`
    read_receipt(*parsed, *result);
  }
  result->json = std::move(response.body);
  return result;
}

Result<std::unique_ptr<braid_graph>> graph_handle(const char* location,
                                                  const std::optional<std::string>& schema,
                                                  const braid_options* options) {
  BRAID_ASSIGN(auto connection, Connection::open(location, schema, options_of(options)));
  return std::make_unique<braid_graph>(braid_graph{std::move(connection)});
}

}  // namespace

extern "C" {

const char* braid_version() { return BRAID_VERSION; }

braid_error* braid_init(const char* location, const char* schema, const braid_options* options,
                        braid_graph** out) {
  return c_make({location}, out, [&] {
    return graph_handle(location, std::string(schema == nullptr ? kSchemaless : schema), options);
  });
}

braid_error* braid_open(const char* location, const braid_options* options, braid_graph** out) {
  return c_make({location}, out, [&] { return graph_handle(location, std::nullopt, options); });
}

braid_error* braid_close(braid_graph* graph) {
  if (graph == nullptr) return nullptr;
  const std::unique_ptr<braid_graph> owned(graph);
  return c_call({}, [&] { return owned->connection->close(); });
}

braid_error* braid_query(braid_graph* graph, const char* text, const braid_params* params,
                         const braid_options* options, braid_result** out) {
  return c_make({graph, text}, out, [&] {
    return rows_result(graph->connection->query({text}, values_of(params), options_of(options)));
  });
}

braid_error* braid_mutate(braid_graph* graph, const char* text, const braid_params* params,
                          const braid_options* options, braid_result** out) {
  return c_make({graph, text}, out, [&] {
    return write_result(
        graph->connection->execute(Statement{text}, values_of(params), options_of(options)));
  });
}

braid_error* braid_prepare(braid_graph* graph, const char* text, const braid_options* options,
                           braid_statement** out) {
  return c_make({graph, text}, out, [&]() -> Result<std::unique_ptr<braid_statement>> {
    BRAID_ASSIGN(const Statement prepared, graph->connection->prepare(text, options_of(options)));
    return std::make_unique<braid_statement>(braid_statement{graph->connection, prepared});
  });
}

braid_error* braid_statement_query(const braid_statement* statement, const braid_params* params,
                                   const braid_options* options, braid_result** out) {
  return c_make({statement}, out, [&] {
    return rows_result(
        statement->connection->query(statement->statement, values_of(params), options_of(options)));
  });
}

braid_error* braid_statement_mutate(const braid_statement* statement, const braid_params* params,
                                    const braid_options* options, braid_result** out) {
  return c_make({statement}, out, [&] {
    return write_result(statement->connection->execute(statement->statement, values_of(params),
                                                       options_of(options)));
  });
}

void braid_statement_free(braid_statement* statement) { free_handle(statement); }

braid_error* braid_load_file(braid_graph* graph, const char* path, const char* fields,
                             const braid_options* options, braid_result** out) {
  return c_make({graph, path}, out, [&]() -> Result<ResultPointer> {
    BRAID_ASSIGN(Value::Object given, json_object(fields));
    if (json::find(given, "name") == nullptr) json::set(given, "name", base::well_formed(path));
    return route_result(graph, {"load/file", std::move(given), LoadSource::from_file(path)},
                        options);
  });
}

braid_error* braid_branch_create(braid_graph* graph, const char* name, const char* from,
                                 const braid_options* options) {
  return c_make<braid_result>({graph, name}, nullptr, [&] {
    const std::string start = from == nullptr ? options_of(options).statement.branch : from;
    return route_result(graph, {"branches", json::object({{"name", name}, {"from", start}})},
                        options);
  });
}

braid_error* braid_branch_delete(braid_graph* graph, const char* name,
                                 const braid_options* options) {
  return c_make<braid_result>({graph, name}, nullptr, [&] {
    return route_result(
        graph, {"commands/branch/delete", json::object({{"name", name}, {"yes", true}})}, options);
  });
}

braid_error* braid_merge(braid_graph* graph, const char* source, const char* strategy,
                         const braid_options* options, braid_result** out) {
  return c_make({graph, source}, out, [&] {
    Value::Object fields =
        json::object({{"source", source}, {"target", options_of(options).statement.branch}});
    if (strategy != nullptr) json::set(fields, "strategy", strategy);
    return route_result(graph, {"branches/merge", std::move(fields)}, options);
  });
}

braid_error* braid_call(braid_graph* graph, const char* route, const char* fields,
                        const braid_options* options, braid_result** out) {
  return c_make({graph, route}, out, [&]() -> Result<ResultPointer> {
    BRAID_ASSIGN(Value::Object given, json_object(fields));
    return route_result(graph, {route, std::move(given)}, options);
  });
}

braid_error* braid_begin(braid_graph* graph, const braid_options* options,
                         braid_transaction** out) {
  return c_make({graph}, out, [&]() -> Result<std::unique_ptr<braid_transaction>> {
    BRAID_ASSIGN(const TransactionId id, graph->connection->begin(options_of(options)));
    return std::make_unique<braid_transaction>(braid_transaction{graph->connection, id});
  });
}

braid_error* braid_transaction_execute(braid_transaction* transaction, const char* text,
                                       const braid_params* params, braid_result** out) {
  return c_make({transaction, text}, out, [&] {
    return rows_result(transaction->connection->execute(transaction->id, text, values_of(params)));
  });
}

braid_error* braid_transaction_stage(braid_transaction* transaction, const char* operation) {
  return c_call({transaction, operation}, [&]() -> Status {
    BRAID_ASSIGN(const Value::Object members, json_object(operation));
    return transaction->connection->stage(transaction->id, members);
  });
}

braid_error* braid_transaction_commit(braid_transaction* transaction, braid_result** out) {
  return c_make({transaction}, out, [&]() -> Result<ResultPointer> {
    BRAID_ASSIGN(Receipt receipt, transaction->connection->commit(transaction->id));
    return write_result(Written{std::move(receipt)});
  });
}

void braid_transaction_free(braid_transaction* transaction) {
  if (transaction != nullptr) transaction->connection->rollback(transaction->id);
  free_handle(transaction);
}

}  // extern "C"
}  // namespace braid::capi
