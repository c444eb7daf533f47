// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/administration.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/utf8.h"
#include "engine/core/signed_write.h"
#include "formats/json/json.h"

namespace braid::cluster {
namespace {

constexpr const char* kDeploy = "deploy";

/// The operator's deployments may span tenants, so they belong to none.
std::string owning_tenant(const Administrator& who) { return who.is_operator ? "" : who.tenant; }

/// A deployment id belongs to the tenant, and any other key to the actor.
std::string request_key_of(const Administrator& who, std::string_view kind,
                           const std::string& key) {
  return json::to_text(kind == kDeploy ? Value::List{owning_tenant(who), key}
                                       : Value::List{who.tenant, who.actor, key});
}

Error fixed_graph_error(const std::string& graph) {
  return {ErrorCode::bad_request,
          fmt::format("the graph {} was named on the server's command line, so the cluster cannot "
                      "change or delete it; restart the server without it",
                      graph)};
}

Error no_cluster_directory() {
  return {ErrorCode::unsupported,
          "this server has no cluster directory; start it with `braid serve --cluster DIR`"};
}

Status check_graph_count(const CatalogContents& contents, const Plan& plan) {
  std::map<std::string, std::size_t> counts;
  for (const auto& [name, row] : contents.graphs) {
    if (!plan.deleted.contains(name)) ++counts[name.first];
  }
  for (const auto& [name, row] : plan.graphs) {
    if (!row.incarnation.empty() || ++counts[name.first] <= kTenantGraphsMax) continue;
    return Error(ErrorCode::resource_limit, "the tenant has too many graphs; delete one first")
        .with("limit", kTenantGraphsMax);
  }
  return Unit{};
}

Status check_approval(const Plan& plan, const std::string& approval) {
  // An empty plan accepts any approval, so that an interrupted command can be repeated unchanged.
  if (plan.steps.empty() || approval == plan.id) return Unit{};
  if (!approval.empty()) {
    return Error(ErrorCode::precondition_failed,
                 "the approval is for another plan: the files or the cluster have changed; review "
                 "the new plan")
        .with("expected", approval)
        .with("actual", plan.id);
  }
  if (!plan.is_destructive()) return Unit{};
  return Error(ErrorCode::confirmation_required,
               fmt::format("the plan has destructive steps, so nothing was applied; review it, and "
                           "repeat with --approve {} (over HTTP, the field `approve`)",
                           plan.id))
      .with("plan_id", plan.id);
}

}  // namespace

Value::Object describe(const GraphStatus& graph) {
  const bool is_ready = !graph.failure;
  auto out = json::object({{"graph_id", graph.name},
                           {"uri", "/graphs/" + graph.name},
                           {"state", is_ready ? "ready" : "blocked"},
                           {"action", is_ready ? "none" : "recover"},
                           {"read_available", is_ready},
                           {"write_available", is_ready}});
  if (!graph.incarnation.empty()) json::set(out, "incarnation", graph.incarnation);
  // Clients are not told where the server keeps its files.
  if (graph.failure)
    json::set(out, "failure", base::replace_all(graph.failure->message(), graph.path, graph.name));
  return out;
}

Administration::Administration(const ClusterOptions& options, Registry& registry,
                               const WatchedPolicy& default_policy,
                               std::optional<Directory> directory)
    : options_(options),
      registry_(registry),
      directory_(std::move(directory)),
      reconciler_(options, registry, default_policy) {}

Status Administration::start(bool create) {
  const env::Lock lock(mutex_);
  if (!directory_ || (!create && !directory_->exists())) return Unit{};
  BRAID_TRY(open_catalog());
  return reconcile();
}

Status Administration::close() {
  const env::Lock lock(mutex_);
  is_closed_ = true;
  Status graphs = reconciler_.close();
  if (auto catalog = std::exchange(catalog_, std::nullopt)) BRAID_TRY(catalog->close(options_));
  return graphs;
}

std::optional<Graph> Administration::catalog_graph() {
  const env::Lock lock(mutex_);
  return catalog_ ? std::optional(catalog_->graph) : std::nullopt;
}

Result<Graph> Administration::open_catalog() {
  if (is_closed_) return Error(ErrorCode::unavailable, "the server is shutting down");
  if (catalog_) return catalog_->graph;
  if (!directory_) return no_cluster_directory();
  BRAID_ASSIGN(auto opened, OpenGraph::announce(options_, directory_->catalog_path(),
                                                directory_->open_catalog(options_.open)));
  return catalog_.emplace(std::move(opened)).graph;
}

Status Administration::reconcile() {
  if (!catalog_ || !directory_) return Unit{};
  BRAID_ASSIGN(contents_, reconciler_.run(*directory_, catalog_->graph));
  return Unit{};
}

Result<Value::Object> Administration::submit(const Administrator& who, const Request& request) {
  constexpr std::size_t kClusterKeyBytesMax = 256;
  if (who.key.size() > kClusterKeyBytesMax || base::utf8_end(who.key) != who.key.size()) {
    return Error(ErrorCode::bad_request,
                 "the idempotency key must be UTF-8 text of at most 256 bytes");
  }
  const env::Lock lock(mutex_);
  if (!catalog_ && !who.nonce && directory_ && !directory_->exists()) {
    // A refused request should not leave a cluster directory behind.
    Plan trial;
    BRAID_TRY(request.decide(who, trial));
  }
  BRAID_ASSIGN(const Graph unrestricted, open_catalog());
  BRAID_ASSIGN(Graph catalog, unrestricted.as(std::make_shared<const Caller>(
                                  Caller{.actor = who.actor, .nonce = who.nonce})));
  BRAID_TRY(engine::check_nonce(catalog));
  auto result = execute(who, request, catalog);
  if (const Status stored = engine::store_nonce(catalog); result && !stored) return stored.error();
  return result;
}

Result<CatalogChange> Administration::stage(const Administrator& who,
                                            const std::string& request_key, Plan& changes) {
  if (!directory_) return no_cluster_directory();
  BRAID_TRY(check_graph_count(contents_, changes));
  CatalogChange change;
  for (auto& [name, row] : changes.graphs) {
    if (row.incarnation.empty()) {
      BRAID_ASSIGN(row.incarnation,
                   directory_->stage(row.config.schema.text, who.actor, options_.open));
    }
    if (row.pending) {
      row.pending->request = request_key;
      row.pending->actor = who.actor;
    }
    change.put(name, row);
  }
  for (const auto& [name, row] : changes.deleted) change.remove(name, row);
  for (const auto& [name, tenant] : changes.tenants) change.put(name, tenant);
  return change;
}

Result<Value::Object> Administration::execute(Administrator who, const Request& request,
                                              Graph& catalog) {
  BRAID_TRY(reconcile());
  const bool is_keyed = !who.key.empty();
  if (!is_keyed)
    who.key = env::make_ulid(env::real_env().clock, env::real_env().random).to_string();
  RequestRow row{request_key_of(who, request.kind, who.key), owning_tenant(who), request.kind,
                 base::hex_of(base::sha256(
                     json::to_text(Value::List{request.kind, request.subject, request.content}))),
                 contents_.revision + 1};
  BRAID_ASSIGN(auto stored, read_request(catalog, row.key));
  const bool is_replay = stored.has_value();
  if (stored && stored->digest != row.digest) {
    return Error(ErrorCode::idempotency_conflict,
                 "this key was already used for another request; use a new key")
        .with("key", who.key);
  }
  if (!is_replay) {
    Plan changes;
    BRAID_ASSIGN(row.result, request.decide(who, changes));
    BRAID_ASSIGN(CatalogChange change, stage(who, row.key, changes));
    if (const auto made = changes.graphs.find({who.tenant, request.subject});
        made != changes.graphs.end()) {
      json::set(row.result, "incarnation", made->second.incarnation);
    }
    json::set(row.result, "actor_id", who.actor);
    if (is_keyed || !change.operations.empty()) {
      change.put(row);
      WriteOptions write;
      write.actor = who.actor;
      write.key = row.key;
      write.purpose =
          who.purpose.empty()
              ? request.kind + " " + (request.subject.empty() ? who.key : request.subject)
              : who.purpose;
      write.if_version = Version{static_cast<std::uint64_t>(contents_.revision)};
      BRAID_TRY(catalog.apply(change.operations, write));
      BRAID_TRY(reconcile());
      BRAID_ASSIGN(stored, read_request(catalog, row.key));
    }
  }
  Value commit;
  if (stored) {
    BRAID_ASSIGN(const auto id,
                 catalog.resolve(fmt::format("main~{}", contents_.revision - stored->revision)));
    if (id) commit = id->to_string();
  }
  Value::Object result = result_of(stored.value_or(row));
  json::set(result, "commit", commit);
  json::set(result, "replayed", is_replay);
  return result;
}

Value::Object Administration::result_of(RequestRow row) const {
  if (row.kind != kDeploy) return std::move(row.result);
  const bool is_pending =
      std::any_of(contents_.graphs.begin(), contents_.graphs.end(), [&](const auto& entry) {
        const auto& pending = entry.second.pending;
        return pending && pending->request == row.key;
      });
  const char* outcome = json::find(row.result, "error") != nullptr ? "failed" : "applied";
  json::set(row.result, "status", is_pending ? "applying" : outcome);
  return std::move(row.result);
}

Result<Value::Object> Administration::create_graph(const Administrator& who,
                                                   const std::string& graph,
                                                   const GraphConfig& wanted, bool if_not_exists) {
  BRAID_TRY(check_name("graph", graph));
  BRAID_TRY(validate(wanted, who.tenant, graph));
  const GraphName name{who.tenant, graph};
  const auto decide = [&](const Administrator& /*who*/, Plan& changes) -> Result<Value::Object> {
    const auto row = contents_.graphs.find(name);
    const bool is_new = row == contents_.graphs.end() && !registry_.is_fixed(name);
    auto result =
        json::object({{"graph_id", graph}, {"uri", "/graphs/" + graph}, {"created", is_new}});
    if (is_new) {
      changes.graphs[name] = {{}, wanted};
      return result;
    }
    const std::string exists = fmt::format("the graph {} already exists", graph);
    if (!if_not_exists)
      return Error(ErrorCode::already_exists,
                   exists + "; choose another name, or set if_not_exists");
    BRAID_ASSIGN(const auto served, registry_.find(name));
    const auto difference = served->graph.plan_schema(wanted.schema.text);
    if (!difference || !difference->changes.empty())
      return Error(ErrorCode::already_exists, exists + " with another schema");
    if (!wanted.policy.path.empty() &&
        (row == contents_.graphs.end() || row->second.config.policy.text != wanted.policy.text)) {
      return Error(ErrorCode::already_exists, exists + " without this policy");
    }
    if (row != contents_.graphs.end()) json::set(result, "incarnation", row->second.incarnation);
    return result;
  };
  return submit(who, {"create_graph", graph, config_text(wanted), decide});
}

Result<Value::Object> Administration::delete_graph(const Administrator& who,
                                                   const std::string& graph,
                                                   const std::string& incarnation) {
  const GraphName name{who.tenant, graph};
  const auto decide = [&](const Administrator& /*who*/, Plan& changes) -> Result<Value::Object> {
    if (registry_.is_fixed(name)) return fixed_graph_error(graph);
    const auto row = contents_.graphs.find(name);
    if (row == contents_.graphs.end()) return no_such_graph(graph);
    if (!incarnation.empty() && incarnation != row->second.incarnation) {
      return Error(ErrorCode::precondition_failed, "another graph has this name now")
          .with("expected", incarnation)
          .with("actual", row->second.incarnation);
    }
    changes.deleted.insert(*row);
    return json::object(
        {{"graph_id", graph}, {"deleted", true}, {"incarnation", row->second.incarnation}});
  };
  return submit(who, {"delete_graph", graph, incarnation, decide});
}

Result<Plan> Administration::checked_plan(const Administrator& who,
                                          const Declaration& declaration) const {
  for (const auto& [tenant, declared] : declaration) {
    if (!who.is_operator && tenant != who.tenant) {
      return Error(ErrorCode::denied,
                   fmt::format("a deployment over the network can declare only the caller's "
                               "tenant, {}; apply this one on the server's machine",
                               who.tenant));
    }
    for (const auto& graph : declared.graphs) {
      if (registry_.is_fixed({tenant, graph.first})) return fixed_graph_error(graph.first);
    }
  }
  return make_plan(declaration, contents_, reconciler_, who.is_operator);
}

Result<Value::Object> Administration::plan(const Administrator& who,
                                           const Declaration& declaration) {
  const env::Lock lock(mutex_);
  BRAID_ASSIGN(const Plan changes, checked_plan(who, declaration));
  return changes.describe();
}

Result<Value::Object> Administration::deploy(const Administrator& who,
                                             const Declaration& declaration,
                                             const std::string& approval) {
  if (!who.key.empty()) BRAID_TRY(check_name("deployment", who.key));
  std::string content;
  for (const auto& [tenant, declared] : declaration) {
    content += tenant + config_text(declared.config);
    for (const auto& [name, graph] : declared.graphs) content += name + config_text(graph);
  }
  const auto decide = [&](const Administrator& keyed, Plan& changes) -> Result<Value::Object> {
    BRAID_ASSIGN(changes, checked_plan(who, declaration));
    BRAID_TRY(check_approval(changes, approval));
    Value::Object result = changes.describe();
    json::set(result, "deployment_id", keyed.key);
    json::set(result, "created_at", DateTime{env::real_env().clock.now_ms()});
    return result;
  };
  return submit(who, {kDeploy, {}, std::move(content), decide});
}

Result<Value::Object> Administration::deployment(const Administrator& who, const std::string& id) {
  const env::Lock lock(mutex_);
  if (catalog_) {
    BRAID_ASSIGN(auto row, read_request(catalog_->graph, request_key_of(who, kDeploy, id)));
    if (row) return result_of(*std::move(row));
  }
  return Error(ErrorCode::not_found, fmt::format("the deployment {} does not exist", id));
}

Result<Value::Object> Administration::status(const Administrator& who) {
  const env::Lock lock(mutex_);
  Value::List graphs;
  for (const GraphStatus& graph : registry_.statuses()) {
    if (!who.is_operator && graph.tenant != who.tenant) continue;
    Value::Object entry = describe(graph);
    json::set(entry, "tenant", graph.tenant);
    if (who.is_operator) json::set(entry, "path", graph.path);
    graphs.emplace_back(std::move(entry));
  }
  Value::List deployments;
  if (catalog_) {
    BRAID_ASSIGN(auto rows, read_deployments(catalog_->graph, owning_tenant(who)));
    for (RequestRow& row : rows) deployments.emplace_back(result_of(std::move(row)));
  }
  return json::object({{"graphs", graphs}, {"deployments", deployments}});
}

}  // namespace braid::cluster
