// SPDX-License-Identifier: Apache-2.0
// The routes that list, create and delete graphs, and those of deployments.
#include <algorithm>

#include "base/env/file_system.h"
#include "braid/schemaless.h"
#include "engine/api/shape.h"
#include "formats/json/json.h"
#include "server/cluster/administration.h"
#include "server/pipeline/permissions.h"
#include "server/routes/routes.h"

namespace braid::routes {
namespace cluster_routes {
namespace {

using server::Call;
using shape::Field, shape::Fields, shape::choice, shape::flag, shape::join, shape::list,
    shape::nullable, shape::object, shape::required, shape::text;

/// The gateway method of the catalog's commits.
constexpr const char* kCatalogMethod = "apply";

Result<cluster::Administrator> administrator(Call& call, std::string_view method = {}) {
  BRAID_TRY(call.authorise({.action = Action::kConfigManage, .method = method}));
  const identity::Identity& caller = call.identity();
  cluster::Administrator who{.tenant = caller.tenant, .actor = caller.actor, .nonce = caller.nonce};
  if (caller.proof == identity::Identity::Proof::kLocal) {
    if (env::parent_of(call.exchange().head().socket_path) != call.cluster().catalog_path()) {
      return Error(ErrorCode::denied, "a graph's socket gives access to that graph only");
    }
    who.is_operator = true;
  }
  for (const char* condition : {"braid-if-commit", "braid-if-version", "braid-fence"}) {
    if (call.header(condition) != nullptr)
      return Error(ErrorCode::bad_request,
                   std::string("this route does not take the header ") + condition);
  }
  BRAID_ASSIGN(const WriteOptions write, call.write_options());
  who.key = write.key;
  who.purpose = write.purpose;
  return who;
}

Status list_graphs(Call& call) {
  BRAID_TRY(call.authorise({Action::kGraphList}));
  Value::List graphs;
  for (const auto& graph : call.cluster().statuses()) {
    if (graph.tenant == call.identity().tenant) graphs.emplace_back(cluster::describe(graph));
  }
  return call.reply(json::object({{"graphs", graphs}}));
}

Status discover_graphs(Call& call) {
  Value::List graphs;
  for (const auto& graph : call.cluster().graphs()) {
    if (graph->tenant != call.identity().tenant || !may_use(call, graph)) continue;
    graphs.emplace_back(json::object({{"graph_id", graph->name}, {"display_name", graph->name}}));
  }
  return call.reply(json::object({{"graphs", graphs}}));
}

Status create_graph(Call& call) {
  BRAID_ASSIGN(const auto who, administrator(call, kCatalogMethod));
  if (call.flag("schemaless") == (call.field("schema") != nullptr)) {
    return Error(ErrorCode::bad_request,
                 R"(give either "schema", with the text of a .pg file, or "schemaless": true)");
  }
  cluster::GraphConfig graph{.schema = {"schema", call.text("schema", kSchemaless)}};
  if (call.field("policy") != nullptr) graph.policy = {"policy", call.text("policy")};
  BRAID_ASSIGN(const auto result,
               call.cluster().administration().create_graph(who, call.text("graph_id"), graph,
                                                            call.flag("if_not_exists")));
  return call.reply(result);
}

Status delete_graph(Call& call) {
  BRAID_ASSIGN(const auto who, administrator(call, kCatalogMethod));
  BRAID_ASSIGN(const auto result, call.cluster().administration().delete_graph(
                                      who, call.text("graph"), call.text("incarnation")));
  return call.reply(result);
}

Result<cluster::Declaration> sent_declaration(const Call& call) {
  const auto& deployment = json::member<Value::Object>(call.fields(), "deployment");
  BRAID_ASSIGN(auto files,
               cluster::SourceFiles::from_bundle(json::member<Value::Object>(deployment, "files")));
  const auto& file = json::member<std::string>(deployment, "config");
  return cluster::read_declaration(files, file.empty() ? cluster::kClusterFile : file,
                                   call.identity().tenant);
}

Status plan_deployment(Call& call) {
  BRAID_ASSIGN(const auto who, administrator(call));
  BRAID_ASSIGN(const auto declaration, sent_declaration(call));
  BRAID_ASSIGN(const auto plan, call.cluster().administration().plan(who, declaration));
  return call.reply(plan);
}

Value deployment_response(const Value::Object& deployment) {
  const auto& status = json::member<std::string>(deployment, "status");
  return json::object({{"active", status == "applied"},
                       {"in_progress", status == "applying"},
                       {"deployment", deployment}});
}

Status deploy(Call& call) {
  BRAID_ASSIGN(auto who, administrator(call, kCatalogMethod));
  who.key = call.text("deployment_id", who.key);
  BRAID_ASSIGN(const auto declaration, sent_declaration(call));
  BRAID_ASSIGN(const auto result,
               call.cluster().administration().deploy(who, declaration, call.text("approve")));
  return call.reply(deployment_response(result));
}

Status get_deployment(Call& call) {
  BRAID_ASSIGN(const auto who, administrator(call));
  BRAID_ASSIGN(const auto result, call.cluster().administration().deployment(who, call.text("id")));
  return call.reply(deployment_response(result));
}

Status list_deployments(Call& call) {
  BRAID_ASSIGN(const auto who, administrator(call));
  BRAID_ASSIGN(const auto status, call.cluster().administration().status(who));
  return call.reply(json::object({{"status", status}}));
}

shape::Fields graph_entry() {
  return {required(text("graph_id", "The name of the graph")),
          text("uri", "The path of the graph on the server"),
          required(choice("state", {"ready", "blocked"}, "A graph that has failed is blocked")),
          text("action", "none, or recover if the graph is blocked"),
          flag("read_available", "Whether the graph is ready"),
          flag("write_available", "Whether the graph is ready"),
          text("incarnation", "Tells the graph from others that have had its name"),
          text("failure", "Why the graph is blocked")};
}

shape::Fields catalog_receipt() {
  return {text("actor_id", "The actor of the request"),
          nullable(text("commit", "The commit in the catalog")),
          flag("replayed", "Whether an earlier request with this key made the change")};
}

void add_lifecycle(server::Routes& routes) {
  const Field id = required(text("graph_id", "The name of the graph"));
  routes.push_back(
      {.name = "graphs",
       .method = "GET",
       .path = "/graphs",
       .summary = "List the tenant's graphs and their states",
       .actions = {Action::kGraphList},
       .response = {required(list(object("graphs", graph_entry(), "The graphs of the tenant")))},
       .handle = list_graphs});
  routes.push_back({.name = "graphs_discovery",
                    .method = "GET",
                    .path = "/graphs/discovery",
                    .summary = "List the graphs that the caller may use",
                    .admission = Route::Admission::kAdapter,
                    .response = {required(
                        list(object("graphs", {id, text("display_name", "The same as graph_id")},
                                    "The graphs that the caller may use")))},
                    .handle = discover_graphs});
  routes.push_back(
      {.name = "graphs_create",
       .method = "POST",
       .path = "/graphs",
       .summary = "Create a graph",
       .admission = Route::Admission::kWrite,
       .actions = {Action::kConfigManage},
       .commit_owners = {kCatalogMethod},
       .body = Route::Body::kJson,
       .request = {id, text("schema", "The text of a .pg file"),
                   flag("schemaless", "Create a graph without a schema"),
                   text("policy", "The text of the graph's YAML policy"),
                   flag("if_not_exists", "Succeed if the graph exists with this schema")},
       .response = join({id, text("uri", "The path of the graph on the server"),
                         required(flag("created", "False if the graph already existed")),
                         text("incarnation", "Tells the graph from others that have had its name")},
                        catalog_receipt()),
       .handle = create_graph});
  routes.push_back(
      {.name = "graphs_delete",
       .method = "DELETE",
       .path = "/graphs/{graph}",
       .summary = "Delete a graph with all of its history",
       .admission = Route::Admission::kWrite,
       .actions = {Action::kConfigManage},
       .commit_owners = {kCatalogMethod},
       .request = {text("incarnation", "Delete the graph only if it is this incarnation")},
       .response = join({id, flag("deleted", "Always true"),
                         text("incarnation", "Tells the graph from others that have had its name")},
                        catalog_receipt()),
       .handle = delete_graph});
}

void add_deployments(server::Routes& routes) {
  const Field sent =
      required(object("deployment",
                      {required(object("files", {}, "The text of each file, by relative path")),
                       text("config", "The file to start from; cluster.yaml by default")},
                      "The files that declare the graphs"));
  const Fields step{text("tenant", "The tenant that the step concerns"),
                    text("graph_id", "The name of the graph; empty for the tenant's own settings"),
                    required(text("action", "What the step does")),
                    text("detail", "Details of the step; may be empty"),
                    required(flag("destructive", "Whether the step destroys data"))};
  const Fields plan{
      required(text("plan_id", "The id of the plan, for `approve`")),
      required(flag("destructive", "Whether a step is destructive, so that `approve` is required")),
      required(list(object("steps", step, "The steps of the plan")))};
  const Fields deployment = join(
      join(plan, catalog_receipt()),
      {required(text("deployment_id", "The id of the deployment")),
       required(choice("status", {"applied", "applying", "failed"}, "The state of the deployment")),
       text("created_at", "The time of the request"), text("error", "Why the deployment failed")});
  const Fields response{
      flag("active", "Whether the status is applied"),
      flag("in_progress", "Whether the status is applying"),
      required(object("deployment", deployment, "The plan of the deployment and its outcome"))};
  routes.push_back({.name = "cluster_plan",
                    .method = "POST",
                    .path = "/cluster/plan",
                    .summary = "List the steps that a deployment would take",
                    .actions = {Action::kConfigManage},
                    .body = Route::Body::kLargeJson,
                    .request = {sent},
                    .response = plan,
                    .handle = plan_deployment});
  routes.push_back(
      {.name = "cluster_deploy",
       .method = "POST",
       .path = "/cluster/deployments",
       .summary = "Apply a deployment",
       .admission = Route::Admission::kWrite,
       .actions = {Action::kConfigManage},
       .commit_owners = {kCatalogMethod},
       .body = Route::Body::kLargeJson,
       .request = {sent, text("deployment_id", "A retry with this id returns the first result"),
                   text("approve", "The plan_id; required if the plan is destructive")},
       .response = response,
       .handle = deploy});
  const Fields status{
      list(object("graphs",
                  join(graph_entry(),
                       {text("tenant", "The tenant of the graph"),
                        text("path", "The location of the graph; only on the operator's socket")}),
                  "The graphs and their states")),
      list(object("deployments", deployment, "The latest deployments"))};
  routes.push_back(
      {.name = "cluster_status",
       .method = "GET",
       .path = "/cluster/deployments",
       .summary = "List the graphs and the latest deployments",
       .actions = {Action::kConfigManage},
       .response = {required(object("status", status, "The graphs and the deployments"))},
       .handle = list_deployments});
  routes.push_back({.name = "cluster_deployment",
                    .method = "GET",
                    .path = "/cluster/deployments/{id}",
                    .summary = "Describe a deployment",
                    .actions = {Action::kConfigManage},
                    .response = response,
                    .handle = get_deployment});
}

}  // namespace
}  // namespace cluster_routes

bool is_allowed_on(server::Call& call, const std::shared_ptr<const cluster::ServedGraph>& graph,
                   const ActionRequest& request) {
  const Route none;
  server::Permissions permissions(call.cluster());
  permissions.route = &none;
  permissions.who = call.identity();
  permissions.graph = graph;
  permissions.rules = call.cluster().policy_of(*graph);
  return permissions.check_policy(request).ok();
}

bool may_use(server::Call& call, const std::shared_ptr<const cluster::ServedGraph>& graph) {
  constexpr ActionRequest kUses[] = {{Action::kRead, "main"},
                                     {Action::kChange, "main"},
                                     {Action::kExport, "main"},
                                     {Action::kInvokeQuery},
                                     {.action = Action::kDomainRead, .is_any_scope = true},
                                     {.action = Action::kDomainChange, .is_any_scope = true}};
  return std::ranges::any_of(
      kUses, [&](const ActionRequest& use) { return is_allowed_on(call, graph, use); });
}

void add_cluster_routes(server::Routes& routes) {
  cluster_routes::add_lifecycle(routes);
  cluster_routes::add_deployments(routes);
}

}  // namespace braid::routes
