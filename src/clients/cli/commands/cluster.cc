// SPDX-License-Identifier: Apache-2.0
// braid cluster validate, plan, apply, status
#include "server/cluster/cluster.h"

#include <memory>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/remote/endpoint.h"
#include "engine/operations/common_fields.h"
#include "formats/json/json.h"
#include "server/cluster/administration.h"

namespace braid::cli::cluster_group {
namespace {

using json::member;

constexpr Field kPath{.name = "config_path",
                      .help = "The YAML file, or the directory of cluster.yaml",
                      .default_value = ".",
                      .is_positional = true,
                      .spelling = "CONFIG"};
constexpr Field kConfig{.name = "config", .placeholder = "CONFIG", .help = "The same as CONFIG"};
constexpr Field kServer{.name = "server",
                        .placeholder = "URL",
                        .help = "Use the server at this URL instead of the cluster directory"};
constexpr Field kDirectory{
    .name = "cluster",
    .placeholder = "DIR",
    .help = "The cluster directory (default: `storage`, or the directory of CONFIG)",
    .excludes = "server"};
constexpr Field kApprove{
    .name = "approve",
    .placeholder = "PLAN",
    .help = "Apply only the plan with this id, including its destructive steps"};
constexpr Field kTarget[] = {kPath, kConfig, kServer, kDirectory};

struct Configuration {
  std::string directory;
  std::string file;
  cluster::Declaration declaration = {};
  /// The field `deployment` of a request.
  Value deployment = {};
};

Result<Configuration> locate_configuration(const Context& context) {
  const Arguments& arguments = context.arguments();
  const std::string path = arguments.text(arguments.has(kConfig) ? kConfig : kPath);
  BRAID_ASSIGN(const auto info, context.console().files().stat(path));
  if (info.is_directory) return Configuration{path, cluster::kClusterFile};
  return Configuration{env::parent_of(path), path.substr(path.rfind('/') + 1)};
}

Result<Configuration> read_configuration(const Context& context) {
  BRAID_ASSIGN(Configuration out, locate_configuration(context));
  auto files = cluster::SourceFiles::on_disk(out.directory);
  BRAID_ASSIGN(out.declaration,
               cluster::read_declaration(files, out.file, std::string(identity::kDefaultTenant)));
  BRAID_TRY(cluster::storage_directory(out.directory, out.file));
  for (const std::string& warning : cluster::policy_warnings(out.declaration))
    context.note("idle_rule", warning);
  out.deployment = json::object({{"config", out.file}, {"files", files.bundle()}});
  return out;
}

/// A running server, or else the cluster opened in this process.
class Target {
 public:
  static Result<Target> open(const Context& context, const Configuration& configuration) {
    const Arguments& arguments = context.arguments();
    const WriteOptions write = ops::write_options_of(arguments);
    Target target;
    target.who_ = {std::string(identity::kDefaultTenant), write.actor, true, write.key,
                   write.purpose};
    if (arguments.has(kServer)) {
      Arguments with_url = arguments;
      with_url.set(ops::kGraphArgument, {arguments.text(kServer)});
      BRAID_ASSIGN(target.server_, remote::endpoint_of_url(with_url));
      return target;
    }
    BRAID_ASSIGN(const std::string path,
                 arguments.has(kDirectory)
                     ? cluster::storage_directory(arguments.text(kDirectory), cluster::kClusterFile)
                     : cluster::storage_directory(configuration.directory, configuration.file));
    BRAID_ASSIGN(const auto directory, cluster::Directory::locate(path));
    if (auto server = remote::Endpoint::of_directory(directory.catalog_path())) {
      target.server_ = *std::move(server);
      return target;
    }
    BRAID_ASSIGN(target.cluster_,
                 cluster::Cluster::open({.directory = path, .open = context.open_options()}));
    return target;
  }

  Result<Value::Object> plan(const Configuration& configuration) const {
    if (cluster_ != nullptr)
      return cluster_->administration().plan(who_, configuration.declaration);
    return server_.exchange_json(
        "/cluster/plan", json::to_text(json::object({{"deployment", configuration.deployment}})));
  }

  Result<Value::Object> deploy(const Configuration& configuration,
                               const std::string& approval) const {
    if (cluster_ != nullptr)
      return cluster_->administration().deploy(who_, configuration.declaration, approval);
    const auto body = json::object({{"deployment", configuration.deployment},
                                    {"deployment_id", who_.key},
                                    {"approve", approval}});
    env::HttpHeaders headers;
    if (!who_.purpose.empty()) headers["braid-purpose"] = who_.purpose;
    if (server_.directory != nullptr) headers["braid-actor"] = who_.actor;
    BRAID_ASSIGN(const auto response,
                 server_.exchange_json("/cluster/deployments", json::to_text(body), headers));
    return member<Value::Object>(response, "deployment");
  }

  Result<Value::Object> status() const {
    if (cluster_ != nullptr) return cluster_->administration().status(who_);
    BRAID_ASSIGN(const auto response, server_.exchange_json("/cluster/deployments", ""));
    return member<Value::Object>(response, "status");
  }

 private:
  cluster::Administrator who_;
  remote::Endpoint server_;
  std::unique_ptr<cluster::Cluster> cluster_;
};

std::string qualified_name(const Value::Object& entry) {
  const std::string tenant = json::text_in(entry, "tenant");
  const std::string graph = json::text_in(entry, "graph_id");
  return (tenant == identity::kDefaultTenant ? "" : tenant + "/") +
         (graph.empty() ? "cluster" : graph);
}

std::string steps_text(const Value::Object& plan) {
  std::string text;
  for (const Value::Object& step : json::objects_in(plan, "steps")) {
    const std::string detail = json::text_in(step, "detail");
    text += fmt::format("{}: {}{}{}\n", qualified_name(step), json::text_in(step, "action"),
                        detail.empty() ? "" : " (" + detail + ")",
                        member<bool>(step, "destructive") ? " DESTRUCTIVE" : "");
  }
  return text.empty() ? "no changes\n" : text;
}

Status run_validate(Context& context) {
  BRAID_ASSIGN(const Configuration configuration, read_configuration(context));
  std::uint64_t graphs = 0;
  for (const auto& tenant : configuration.declaration) graphs += tenant.second.graphs.size();
  return context.reply(json::object({{"valid", true}, {"graphs", graphs}}));
}

Status run_plan(Context& context) {
  BRAID_ASSIGN(const Configuration configuration, read_configuration(context));
  BRAID_ASSIGN(const Target target, Target::open(context, configuration));
  BRAID_ASSIGN(const auto plan, target.plan(configuration));
  std::string text = steps_text(plan);
  if (member<bool>(plan, "destructive"))
    text += fmt::format("apply it with --approve {}\n", json::text_in(plan, "plan_id"));
  return context.reply(plan, text);
}

Status run_apply(Context& context) {
  BRAID_ASSIGN(const Configuration configuration, read_configuration(context));
  BRAID_ASSIGN(const Target target, Target::open(context, configuration));
  auto result = target.deploy(configuration, context.arguments().text(kApprove));
  if (!result && result.error().code() == ErrorCode::confirmation_required &&
      !ops::wants_json(context.arguments())) {
    BRAID_ASSIGN(const auto plan, target.plan(configuration));
    context.console().message(steps_text(plan));
    if (context.console().can_ask()) {
      BRAID_TRY(context.confirm("this plan has destructive steps"));
      result = target.deploy(configuration, json::text_in(plan, "plan_id"));
    }
  }
  BRAID_ASSIGN(const auto deployment, std::move(result));
  const std::string id = json::text_in(deployment, "deployment_id");
  const std::string status = json::text_in(deployment, "status");
  if (status == "failed")
    return Error(ErrorCode::schema_conflict, json::text_in(deployment, "error"))
        .with("deployment", id);
  if (status != "applied") {
    return Error(ErrorCode::unavailable,
                 "the deployment is committed but unfinished; see `braid cluster status`, and "
                 "apply again")
        .with("deployment", id);
  }
  const bool is_committed = json::find(deployment, "commit") != nullptr;
  return context.reply_committed(
      deployment, steps_text(deployment) + (is_committed ? "applied deployment " + id + "\n" : ""));
}

Status run_status(Context& context) {
  BRAID_ASSIGN(const Configuration configuration, locate_configuration(context));
  BRAID_ASSIGN(const Target target, Target::open(context, configuration));
  BRAID_ASSIGN(const auto status, target.status());
  std::string text;
  for (const Value::Object& graph : json::objects_in(status, "graphs")) {
    text += qualified_name(graph);
    for (const char* field : {"state", "path", "failure"}) {
      if (json::find(graph, field) != nullptr) text += "  " + json::text_in(graph, field);
    }
    text += '\n';
  }
  if (text.empty()) text = "no graphs\n";
  if (const auto deployments = json::objects_in(status, "deployments"); !deployments.empty()) {
    const Value::Object& last = deployments.front();
    text += fmt::format("deployment {} by {} at {}: {}\n", json::text_in(last, "deployment_id"),
                        json::text_in(last, "actor_id"), json::text_in(last, "created_at"),
                        json::text_in(last, "status"));
  }
  return context.reply(status, text);
}

base::MarkedText check_target(const Arguments& arguments) {
  if (arguments.has(kPath) && arguments.has(kConfig)) return "give either CONFIG or --config";
  if (arguments.has(kServer) && !ops::is_server_url(arguments.text(kServer)))
    return "--server must start with http:// or https://";
  return "";
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "cluster",
                      .summary = "Manage graphs, stored queries and policies from a YAML file",
                      .examples = {"braid cluster apply --config company"}});
  commands.push_back({.name = "cluster validate",
                      .summary = "Check a configuration and the files that it names",
                      .examples = {"braid cluster validate --config company"},
                      .fields = ops::fields(kPath, kConfig),
                      .check = check_target,
                      .run = in_terminal<run_validate>});
  commands.push_back({.name = "cluster plan",
                      .summary = "List the steps that apply would take",
                      .examples = {"braid cluster plan --config company"},
                      .fields = ops::fields(kTarget, ops::kLockFields),
                      .check = check_target,
                      .run = in_terminal<run_plan>});
  commands.push_back({.name = "cluster apply",
                      .summary = "Bring the cluster to what the configuration declares",
                      .examples = {"braid cluster apply --config company"},
                      .fields = ops::fields(kTarget, kApprove, ops::kWriteFields),
                      .check = check_target,
                      .run = in_terminal<run_apply>});
  commands.push_back({.name = "cluster status",
                      .summary = "List the cluster's graphs and deployments",
                      .examples = {"braid cluster status --config company"},
                      .fields = ops::fields(kTarget, ops::kLockFields),
                      .check = check_target,
                      .run = in_terminal<run_status>});
}

}  // namespace braid::cli::cluster_group
