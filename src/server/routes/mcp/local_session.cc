// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/local_session.h"

#include <algorithm>
#include <utility>

#include "engine/api/shape.h"
#include "formats/json/json.h"
#include "server/cluster/declaration.h"
#include "server/cluster/directory.h"
#include "server/pipeline/pipeline.h"
#include "server/routes/mcp/stateless.h"
#include "server/routes/mcp/tools.h"

namespace braid::routes::mcp {
namespace {

using json::member;

Status handle_local_session(server::Call& call) {
  if (!call.is_local()) {
    return Error(ErrorCode::denied, "only the graph's local socket may use this route; use /mcp");
  }
  BRAID_TRY(call.authorise({Action::kAdmin}));
  LocalSession session{call.text("actor"),
                       call.flag("read_only"),
                       cluster::decode_file(member<Value::Object>(call.fields(), "policy")),
                       {},
                       call.text("schema"),
                       call.text("tools"),
                       call.served().row_rule_check};
  for (const auto& file : json::objects_in(call.fields(), "queries"))
    session.queries.push_back(cluster::decode_file(file));
  cluster::ServedGraph graph = call.served();
  graph.policy = call.cluster().policy_of(graph);
  BRAID_ASSIGN(const auto answer,
               session.answer(graph, call.routes(), call.text("message"), call.cancellation()));
  return call.reply(json::object({{"answer", answer}, {"has_policy", graph.policy != nullptr}}));
}

bool is_used_by_tools(const server::Route& route) {
  if (route.name == "mcp" || route.name == "queries_invoke") return true;
  // The pipeline adds the public routes itself.
  return route.admission != server::Route::Admission::kPublic &&
         std::ranges::any_of(built_in_tools(),
                             [&](const BuiltInTool& tool) { return tool.route == route.name; });
}

}  // namespace

Result<std::string> LocalSession::answer(cluster::ServedGraph graph, const server::Routes& routes,
                                         const std::string& message,
                                         const Cancellation& cancellation) const {
  if (!policy.path.empty()) {
    BRAID_ASSIGN(const auto general, cluster::compile_policy(policy, graph.tenant));
    // The directory's names hold whether or not a server has the graph under another.
    auto aliases = cluster::names_of_graph(cluster::default_graph_name(graph.path));
    if (!graph.alias.empty()) aliases.push_back(graph.alias);
    graph.replaced_policy =
        std::exchange(graph.policy, braid::policy::Policy::for_graph(general, graph.name, aliases));
    graph.row_rule_check = row_rule_check;
    aliases.push_back(graph.name);
    BRAID_TRY(braid::policy::check_graph_names(*general, aliases));
    BRAID_TRY(braid::policy::check_identity_names(*general, {.actors = {{graph.tenant, actor}}}));
    BRAID_TRY(row_rule_check->run(*graph.policy, graph.name, graph.graph));
  }
  if (!queries.empty()) {
    BRAID_ASSIGN(graph.queries, cluster::compile_queries(queries, schema));
  }
  // Not Proof::kLocal, which is exempt from the policy and from the time limit.
  using Proof = identity::Identity::Proof;
  const identity::Identity who{graph.policy != nullptr ? Proof::kToken : Proof::kNone, actor,
                               graph.tenant};
  server::Routes used;
  for (const server::Route& route : routes) {
    if (is_used_by_tools(route)) used.push_back(route);
  }
  const auto graphs = cluster::Cluster::borrowing(std::move(graph));
  server::Pipeline pipeline(*graphs, std::move(used));
  const auto parsed = json::parse(message);
  const net::Headers headers = parsed ? mirrored_headers(*parsed) : net::Headers();
  Value::Object fields = json::object({{"read_only", is_read_only}});
  if (!tools.empty()) json::set(fields, "tools", tools);
  return pipeline
      .dispatch(who, {"mcp", std::move(fields), headers, message, SIZE_MAX}, cancellation)
      .body;
}

Value LocalSession::request(const std::string& message) const {
  Value::List files;
  for (const cluster::SourceFile& file : queries) files.push_back(cluster::encode_file(file));
  Value::Object body = json::object({{"message", message},
                                     {"actor", actor},
                                     {"read_only", is_read_only},
                                     {"policy", cluster::encode_file(policy)},
                                     {"queries", files},
                                     {"schema", schema}});
  if (!tools.empty()) json::set(body, "tools", tools);
  return body;
}

server::Route local_session_route() {
  return {.name = "mcp_session",
          .method = "POST",
          .path = "/graphs/{graph}/mcp-session",
          .summary = "Answer a message of `braid mcp`; only on the graph's local socket",
          .admission = server::Route::Admission::kStream,
          .actions = {Action::kAdmin},
          .body = server::Route::Body::kJson,
          .request = {shape::text("message"), shape::text("actor"), shape::flag("read_only"),
                      shape::object("policy"), shape::list(shape::object("queries")),
                      shape::text("schema"), shape::text("tools")},
          .response = {shape::text("answer"), shape::flag("has_policy")},
          .handle = handle_local_session};
}

bool calls_writing_tool(const Value& message, const cluster::StoredQueries& queries) {
  if (const auto* batch = message.as<Value::List>()) {
    return std::ranges::any_of(
        *batch, [&](const Value& each) { return calls_writing_tool(each, queries); });
  }
  if (!message.is<Value::Object>()) return false;
  const auto& name =
      member<std::string>(member<Value::Object>(*message.as<Value::Object>(), "params"), "name");
  if (const BuiltInTool* tool = find_tool(name); tool != nullptr && tool->writes()) return true;
  return std::ranges::any_of(queries, [&](const auto& entry) {
    return entry.second.is_mutation && stored_tool_name(entry.first) == name;
  });
}

}  // namespace braid::routes::mcp
