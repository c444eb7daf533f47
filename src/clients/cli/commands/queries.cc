// SPDX-License-Identifier: Apache-2.0
// braid queries list, validate
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/remote_graph.h"
#include "engine/operations/common_fields.h"
#include "formats/json/json.h"
#include "server/cluster/stored_query.h"

namespace braid::cli::queries_group {
namespace {

using Descriptions = std::vector<Value::Object>;

Result<std::string> branch_schema(const Context& context) {
  const std::string branch = context.arguments().text(ops::kBranch);
  if (ops::is_server_url(ops::graph_of(context.arguments())))
    return remote::read_schema(context, branch);
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, graph.read(branch));
  return snapshot.schema();
}

Result<Descriptions> queries_in_files(const Context& context) {
  auto files = cluster::SourceFiles::on_disk();
  std::vector<cluster::SourceFile> sources;
  for (const std::string& path : context.arguments().texts(kStoredQueries)) {
    BRAID_ASSIGN(const auto found, files.read_queries(path));
    sources.insert(sources.end(), found.begin(), found.end());
  }
  BRAID_ASSIGN(const std::string schema, branch_schema(context));
  BRAID_ASSIGN(const auto queries, cluster::compile_queries(sources, schema));
  Descriptions out;
  for (const auto& entry : queries) out.push_back(entry.second.description);
  return out;
}

Result<Descriptions> queries_in_server(const Arguments& arguments) {
  auto server = remote::Endpoint::of_directory(ops::graph_of(arguments));
  if (ops::is_server_url(ops::graph_of(arguments))) {
    BRAID_ASSIGN(server, remote::endpoint_of_url(arguments));
  }
  if (!server)
    return Error(ErrorCode::bad_request,
                 "no server has this graph open; name the query files with --queries");
  BRAID_TRY(server->resolve_name());
  BRAID_ASSIGN(const auto response,
               server->exchange_json("/graphs/" + server->graph_name + "/queries", ""));
  return json::objects_in(response, "queries");
}

Status run_list(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Descriptions queries, arguments.has(kStoredQueries)
                                               ? queries_in_files(context)
                                               : queries_in_server(arguments));
  std::string text = queries.empty() ? "no stored queries\n" : "";
  for (const Value::Object& query : queries) {
    std::vector<std::string> parameters;
    for (const Value::Object& parameter : json::objects_in(query, "params")) {
      parameters.push_back(fmt::format("${}: {}{}", json::text_in(parameter, "name"),
                                       json::text_in(parameter, "kind"),
                                       json::member<bool>(parameter, "nullable") ? "?" : ""));
    }
    const std::string description = json::text_in(query, "description");
    text += fmt::format("{} {}({}){}\n", json::member<bool>(query, "mutation") ? "write" : "read ",
                        json::text_in(query, "name"), fmt::join(parameters, ", "),
                        description.empty() ? "" : "  " + description);
  }
  return context.reply(json::object({{"queries", Value::List(queries.begin(), queries.end())}}),
                       text);
}

Status run_validate(Context& context) {
  BRAID_ASSIGN(const Descriptions queries, queries_in_files(context));
  return context.reply(json::object({{"valid", true}, {"queries", std::uint64_t{queries.size()}}}));
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "queries",
                      .summary = "List and check stored queries",
                      .examples = {"braid queries list shop.braid --queries queries"}});
  commands.push_back({.name = "queries list",
                      .summary = "List the stored queries of some files, or of the graph's server",
                      .examples = {"braid queries list shop.braid --queries queries"},
                      .fields = ops::fields(ops::kGraph, kStoredQueries, ops::kBranch),
                      .run = in_terminal<run_list>});
  commands.push_back({.name = "queries validate",
                      .summary = "Check stored queries against the graph's schema",
                      .examples = {"braid queries validate shop.braid --queries queries"},
                      .fields = ops::fields(ops::kGraph, kStoredQueries.required(), ops::kBranch),
                      .run = in_terminal<run_validate>});
}

}  // namespace braid::cli::queries_group
