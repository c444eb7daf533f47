// SPDX-License-Identifier: Apache-2.0
// /schema, /snapshot, /access and /operations/optimize.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "engine/api/cypher_name.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "formats/json/json.h"
#include "storage/directory/graph_directory.h"

namespace braid::api {
namespace {

Status handle_schema(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  return call.reply(json::object({{"schema_source", snapshot.schema()}}));
}

/// Statements that return type names with their numbers of rows.
std::vector<std::string> counting_statements(const schema::Schema& types, bool of_edges) {
  if (types.is_schemaless()) {
    return {of_edges ? "MATCH ()-[r]->() RETURN count(*), type(r) AS name ORDER BY name"
                     : "MATCH (n) UNWIND labels(n) AS name RETURN count(*), name ORDER BY name"};
  }
  std::vector<std::string> out;
  const auto add = [&](const std::string& pattern, const std::string& name) {
    out.push_back(
        fmt::format("MATCH {} WITH count(*) AS n RETURN n, {}", pattern, json::to_text(name)));
  };
  if (of_edges) {
    for (const auto& type : types.edge_types())
      add("()-[:" + cypher_name(type.name) + "]->()", type.name);
  } else {
    for (const auto& type : types.node_types()) add("(:" + cypher_name(type.name) + ")", type.name);
  }
  out.erase(std::unique(out.begin(), out.end()),
            out.end());  // an edge type may have several tables
  return out;
}

Status handle_snapshot(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  QueryOptions options;
  options.language = Language::kCypher;
  const std::uint64_t version = snapshot.version().value;
  Value::List datasets;
  for (const bool is_edge : {false, true}) {
    for (const std::string& statement : counting_statements(schema_of(snapshot), is_edge)) {
      BRAID_ASSIGN(const QueryResult counts, snapshot.query(statement, {}, options));
      for (const std::vector<Value>& row : counts.rows) {
        const std::string path =
            fmt::format("{}s/{}", entity_kind(is_edge), *row[1].as<std::string>());
        datasets.emplace_back(json::object({{"entity_kind", entity_kind(is_edge)},
                                            {"type_name", row[1]},
                                            {"entity_count", row[0]},
                                            {"dataset_path", path},
                                            {"published_dataset_version", version}}));
      }
    }
  }
  Value::Object body = json::object({{"graph_branch", call.text("branch", "main")},
                                     {"graph_manifest_version", version},
                                     {"internal_schema_version", backend::kFormat},
                                     {"datasets", std::move(datasets)}});
  json::set(body, "graph_commit_id", commit_id_value(head_of(snapshot)));
  return call.reply(std::move(body));
}

Status handle_access(Call& call) {
  using enum Action;
  const std::string branch = call.text("branch", "main");
  const std::string target = call.text("target_branch", branch);
  BRAID_TRY(call.authorise({kRead, branch}));
  Value::List graph_wide;
  Value::List actions;
  const auto add = [&](Value::List& out, const ActionRequest& request) {
    if (call.is_allowed(request)) out.emplace_back(std::string(name_of(request.action)));
  };
  for (const Action action : {kRead, kExport, kChange, kMaintain}) add(actions, {action, branch});
  for (const Action action : {kBranchCreate, kBranchMerge}) add(actions, {action, branch, target});
  for (const Action action : {kBranchDelete, kSchemaApply}) add(actions, {action, {}, target});
  for (const Action action :
       {kInvokeQuery, kReclaim, kAdmin, kTagManage, kDomainRead, kDomainChange})
    add(graph_wide, {action});
  return call.reply(json::object({{"actor_id", call.actor()},
                                  {"graph_id", call.graph_name()},
                                  {"graph_wide", std::move(graph_wide)},
                                  {"actions", std::move(actions)}}));
}

Status handle_optimize(Call& call) {
  BRAID_ASSIGN(const WriteOptions options, call.write_options());
  if (options.if_commit || options.if_version || options.fence)
    return Error(ErrorCode::bad_request,
                 "optimize makes no commit; remove the precondition or fence");
  if (call.field("datasets") != nullptr)
    return Error(ErrorCode::unsupported, "optimize covers all types; remove \"datasets\"");
  BRAID_ASSIGN(
      const OptimizeReport report,
      call.graph().optimize({.compact_all = call.flag("compact_all"), .actor = options.actor}));
  const Value operation = json::object({{"operation_id", optional_text(call.text("operation_id"))},
                                        {"tables_compacted", report.tables_folded},
                                        {"fragments_before", report.fragments_before},
                                        {"fragments_after", report.fragments_after}});
  return call.reply(
      json::object({{"lookup", "found"}, {"in_progress", false}, {"operation", operation}}));
}

}  // namespace

void add_graph_routes(Routes& routes) {
  using shape::Fields, shape::any, shape::branch, shape::choice, shape::flag, shape::integer,
      shape::list, shape::nullable, shape::object, shape::required, shape::snapshot, shape::text;
  routes.push_back({.name = "schema",
                    .method = "GET",
                    .path = "/graphs/{graph}/schema",
                    .summary = "Read the schema",
                    .actions = {Action::kRead},
                    .request = {branch(), snapshot()},
                    .response = {required(text("schema_source"))},
                    .operation = "schema show",
                    .handle = handle_schema});
  const Fields dataset{required(choice("entity_kind", {"node", "edge"})),
                       required(text("type_name")), required(integer("entity_count")),
                       text("dataset_path"), integer("published_dataset_version")};
  routes.push_back(
      {.name = "snapshot",
       .method = "GET",
       .path = "/graphs/{graph}/snapshot",
       .summary = "Count the rows of each type",
       .actions = {Action::kRead},
       .request = {branch(), snapshot()},
       .response = {required(text("graph_branch")), required(integer("graph_manifest_version")),
                    integer("internal_schema_version"), required(list(object("datasets", dataset))),
                    nullable(text("graph_commit_id"))},
       .handle = handle_snapshot});
  routes.push_back(
      {.name = "access",
       .method = "GET",
       .path = "/graphs/{graph}/access",
       .summary = "List the actions that the policy allows the caller",
       .actions = {Action::kRead},
       .request = {branch(), text("target_branch", "The branch to create, delete or merge into")},
       .response = {required(text("actor_id")), required(text("graph_id")),
                    required(list(text("graph_wide"))), required(list(text("actions")))},
       .handle = handle_access});
  routes.push_back(
      {.name = "operations_optimize",
       .method = "POST",
       .path = "/graphs/{graph}/operations/optimize",
       .summary = "Compact the graph's files, and respond when that is done",
       .admission = Route::Admission::kWrite,
       .actions = {Action::kMaintain},
       .commit_owners = {"optimize"},
       .body = Route::Body::kJson,
       .request = {text("operation_id", "Repeated in the response"),
                   flag("compact_all", "Rewrite every table"), any("datasets", "Not supported")},
       .response = {text("lookup"), flag("in_progress"), object("operation")},
       .operation = "optimize",
       .handle = handle_optimize});
}

}  // namespace braid::api
