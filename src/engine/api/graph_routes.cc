// SPDX-License-Identifier: Apache-2.0
// /schema, /snapshot, /access and /operations/optimize.
#include <utility>

#include <fmt/format.h>

#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/core/handles.h"
#include "engine/operations/groups/access.h"
#include "engine/operations/groups/search.h"
#include "engine/operations/reports.h"
#include "formats/json/json.h"
#include "storage/directory/graph_directory.h"

namespace braid::api {
namespace {

Status handle_schema(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  return call.reply(json::object({{"schema_source", snapshot.schema()}}));
}

Status handle_snapshot(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  BRAID_ASSIGN(const auto counts, ops::search_group::count_rows(snapshot));
  const std::uint64_t version = snapshot.version().value;
  Value::List datasets;
  for (const auto& [kind, type, count] : counts) {
    datasets.emplace_back(json::object({{"entity_kind", kind},
                                        {"type_name", type},
                                        {"entity_count", count},
                                        {"dataset_path", fmt::format("{}s/{}", kind, type)},
                                        {"published_dataset_version", version}}));
  }
  Value::Object body = json::object({{"graph_branch", call.branch()},
                                     {"graph_manifest_version", version},
                                     {"internal_schema_version", backend::kFormat},
                                     {"datasets", std::move(datasets)}});
  json::set(body, "graph_commit_id", ops::commit_value(head_of(snapshot)));
  return call.reply(std::move(body));
}

Status handle_access(Call& call) {
  const std::string branch = call.branch();
  BRAID_TRY(call.authorise({Action::kRead, branch}));
  Value::Object body = json::object({{"actor_id", call.actor()}, {"graph_id", call.graph_name()}});
  ops::access_group::add_allowed_actions(
      body, branch, call.text("target_branch", branch),
      [&](const ActionRequest& request) { return call.is_allowed(request); });
  const auto& caller = engine::Handles::caller(call.graph());
  if (caller != nullptr && caller->rows != nullptr) json::set(body, "has_row_rules", true);
  return call.reply(std::move(body));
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
  const Value operation =
      json::object({{"operation_id", ops::text_or_null(call.text("operation_id"))},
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
  routes.push_back(
      {.name = "schema",
       .method = "GET",
       .path = "/graphs/{graph}/schema",
       .summary = "Read the schema",
       .request = {branch(), snapshot()},
       .response = {required(text("schema_source", "The schema, as the text of a .pg file"))},
       .operation = "schema show",
       .handle = handle_schema});
  const Fields dataset{
      required(choice("entity_kind", {"node", "edge"}, "Whether the rows are nodes or edges")),
      required(text("type_name", "The name of the type")),
      required(integer("entity_count", "The number of its rows")),
      text("dataset_path", "nodes/TYPE or edges/TYPE; it names no file"),
      integer("published_dataset_version", "The same as graph_manifest_version")};
  routes.push_back(
      {.name = "snapshot",
       .method = "GET",
       .path = "/graphs/{graph}/snapshot",
       .summary = "Count the rows of each type",
       .request = {branch(), snapshot()},
       .response = {required(text("graph_branch", "The branch of the request")),
                    required(integer("graph_manifest_version", "The version that was read")),
                    integer("internal_schema_version", "The storage format that the server writes"),
                    required(list(object("datasets", dataset, "An entry for each type"))),
                    nullable(text("graph_commit_id", "The commit that was read"))},
       .operation = "count",
       .handle = handle_snapshot});
  routes.push_back(
      {.name = "access",
       .method = "GET",
       .path = "/graphs/{graph}/access",
       .summary = "List the actions that the policy allows the caller",
       .actions = {Action::kRead},
       .request = {branch(), text("target_branch", "The branch to create, delete or merge into")},
       .response = {required(text("actor_id", "The actor of the request")),
                    required(text("graph_id", "The name of the graph")),
                    required(
                        list(text("graph_wide", "The allowed actions that concern no branch"))),
                    required(list(text("actions", "The allowed actions on the given branches"))),
                    flag("has_row_rules", "Row rules deny some of these actions")},
       .operation = "access",
       .handle = handle_access});
  routes.push_back(
      {.name = "operations_optimize",
       .method = "POST",
       .path = "/graphs/{graph}/operations/optimize",
       .summary = "Compact the graph's files, and respond when that is done",
       .actions = {Action::kMaintain},
       .body = Route::Body::kJson,
       .request = {text("operation_id", "Repeated in the response"),
                   flag("compact_all", "Rewrite every table"), any("datasets", "Not supported")},
       .response = {text("lookup", "Always found"), flag("in_progress", "Always false"),
                    object("operation", {},
                           "The numbers of tables compacted, and of fragments before and after")},
       .operation = "optimize",
       .handle = handle_optimize});
}

}  // namespace braid::api
