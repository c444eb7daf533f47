// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/remote_graph.h"

#include <utility>

#include "base/env/spool.h"
#include "base/value/fields.h"
#include "clients/cli/file_lists.h"
#include "clients/cli/groups.h"
#include "clients/cli/remote/client.h"
#include "clients/cli/remote/endpoint.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/query_input.h"
#include "formats/json/json.h"
#include "storage/schema/catalog.h"
#include "storage/schema/vector_models.h"

namespace braid::cli::remote {
namespace {

Arguments arguments_for(const Context& context, const std::vector<std::string>& words) {
  Arguments arguments(*ops::find_operation(all_commands(), words));
  for (const Field& option : {ops::kGraphArgument, ops::kActor})
    arguments.set(option, {context.arguments().text(option)});
  arguments.is_actor_stated = context.arguments().is_actor_stated;
  return arguments;
}

Result<Value::Object> capture_json(const Context& context, Arguments arguments) {
  arguments.set(ops::kJson);
  BRAID_ASSIGN(const auto output, capture(arguments, context.console()));
  return json::parse_object(output.value_or(""));
}

}  // namespace

Result<std::string> read_schema(const Context& context, const std::string& branch) {
  Arguments arguments = arguments_for(context, {"schema", "show"});
  arguments.set(ops::kBranch, {branch});
  BRAID_ASSIGN(const Value::Object shown, capture_json(context, std::move(arguments)));
  return json::text_in(shown, "schema");
}

Result<QueryResult> run_cypher(const Context& context, const std::string& branch,
                               std::string_view text, const Parameters& parameters) {
  Arguments arguments = arguments_for(context, {"query"});
  arguments.set(ops::kBranch, {branch});
  arguments.set(ops::kLanguage, {"cypher"});
  arguments.set(ops::kQueryText, {std::string(text)});
  arguments.parameters = parameters;
  BRAID_ASSIGN(const Value::Object printed, capture_json(context, std::move(arguments)));
  QueryResult result;
  if (const auto* const columns = columnar::find_field_as<Value::List>(printed, "columns")) {
    for (const Value& column : *columns) {
      if (const auto* const name = column.as<std::string>()) result.columns.push_back(*name);
    }
  }
  for (const Value::Object& row : json::objects_in(printed, "rows")) {
    std::vector<Value>& values = result.rows.emplace_back();
    for (const std::string& column : result.columns) values.push_back(json::value_in(row, column));
  }
  return result;
}

Result<Value::Object> create_graph(const Context& context, const std::string& schema,
                                   bool if_not_exists) {
  BRAID_ASSIGN(const Endpoint endpoint, endpoint_of_url(context.arguments()));
  if (endpoint.graph_name.empty()) {
    return Error(ErrorCode::bad_request, "the URL does not name the new graph")
        .with("remedy", "write " + endpoint.origin + "/graphs/NAME");
  }
  BRAID_ASSIGN(const Graph model, Graph::in_memory(schema));  // reports errors with their positions
  const auto created = endpoint.exchange_json(
      "/graphs", ops::json_line(columnar::make_fields(
                     {{"graph_id", endpoint.graph_name}, {"schema", schema}})));
  Value::Object head = columnar::make_fields({{"commit", Value()}, {"version", 0}});
  if (created) return head;
  if (!if_not_exists) return created.error();
  BRAID_ASSIGN(const Snapshot wanted, model.read());
  const Result<std::string> present = read_schema(context, std::string(ops::kBranch.default_value));
  if (!present) return created.error();
  BRAID_ASSIGN(const auto stored, schema::make_catalog(*present));
  BRAID_ASSIGN(const auto given, schema::make_catalog(wanted.schema()));
  if (!schema::differ_only_in_records(stored.schema(), given.schema())) return created.error();
  Arguments newest = arguments_for(context, {"log"});
  newest.set({.name = "limit"}, {"1"});
  BRAID_ASSIGN(const Value::Object commits, capture_json(context, std::move(newest)));
  for (const Value::Object& row : json::objects_in(commits, "rows"))
    head.values = {json::value_in(row, "commit"), json::value_in(row, "version")};
  return head;
}

Result<Value::Object> create_loaded_graph(Context& context, const std::string& schema,
                                          const Graph& staging) {
  BRAID_ASSIGN(const Snapshot snapshot, staging.read());
  env::Spool rows;
  BRAID_TRY(snapshot.export_jsonl({}, [&](std::string_view piece) { return rows.append(piece); }));
  BRAID_TRY(rows.flush());
  BRAID_TRY(create_graph(context, schema, false));
  Arguments arguments = arguments_for(context, {"load"});
  arguments.set(*file_list_of(arguments.operation()), {rows.file()->path()});
  arguments.file_groups = {{}, {{rows.file()->path()}, {}}};
  return capture_json(context, std::move(arguments));
}

}  // namespace braid::cli::remote
