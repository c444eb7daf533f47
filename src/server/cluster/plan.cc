// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/plan.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "braid/review.h"
#include "engine/operations/changes.h"
#include "formats/json/json.h"
#include "server/policy/binding.h"

namespace braid::cluster {
namespace {

std::string schema_change_text(const SchemaChange& change) {
  return fmt::format("{} {}{}{}", ops::schema_change_name(change.kind), change.type,
                     change.property.empty() ? "" : ".", change.property);
}

void plan_policy(const GraphName& name, const SourceFile& before, const SourceFile& after,
                 Plan& plan) {
  if (before == after) return;
  plan.steps.push_back(after.path.empty() ? Plan::Step{name, "remove_policy", before.path, true}
                                          : Plan::Step{name, "set_policy", after.path});
}

Status plan_settings(const GraphName& name, const GraphConfig& before, const GraphConfig& after,
                     Plan& plan) {
  if (before.queries != after.queries) {
    BRAID_ASSIGN(const auto queries, compile_queries(after.queries, after.schema.text));
    std::vector<std::string> names;
    for (const auto& query : queries) names.push_back(query.first);
    plan.steps.push_back(
        {name, "set_queries", names.empty() ? "none" : fmt::to_string(fmt::join(names, ", "))});
  }
  plan_policy(name, before.policy, after.policy, plan);
  if (before.embedding != after.embedding) {
    BRAID_TRY(with_provider({}, after.embedding));
    plan.steps.push_back({name, "set_embedding_provider",
                          after.embedding.url.empty() ? "none" : after.embedding.url});
  }
  return Unit{};
}

Status refuse_protected_schema(const GraphName& name, const Graph& graph) {
  BRAID_ASSIGN(const auto protections, review::protections(graph));
  if (std::ranges::none_of(protections, [](const auto& each) { return each.branch == "main"; }))
    return Unit{};
  return Error(
             ErrorCode::precondition_failed,
             fmt::format("the declared schema of {} differs from that of its protected branch main",
                         name.second))
      .with("reason", "protected")
      .with("branch", "main")
      .with("remedy",
            "apply the schema on another branch, merge it with a request, and deploy again");
}

Status plan_schema_change(const GraphName& name, const Graph& graph, const GraphConfig& wanted,
                          const policy::Policy* default_policy, GraphRow& row, Plan& plan) {
  const auto schema = graph.plan_schema(wanted.schema.text);
  if (!schema) return wanted.schema.locate(schema.error());
  // An unchanged file leaves the indexes and constraints that statements have created.
  const auto drops_named = [](const SchemaChange& change) {
    return change.after.empty() &&
           (change.before.starts_with("index ") || change.before.starts_with("constraint "));
  };
  if (row.config.schema.text == wanted.schema.text &&
      std::ranges::all_of(schema->changes, drops_named))
    return Unit{};
  if (!schema->changes.empty()) BRAID_TRY(refuse_protected_schema(name, graph));
  if (!schema->violations.empty()) {
    const SchemaViolation& first = schema->violations.front();
    // Permission to deploy is not permission to read rows, so none is named.
    return wanted.schema.locate(
        Error(ErrorCode::constraint_violation,
              fmt::format("rows of {} in the graph {} violate a `{}` constraint of this schema; "
                          "`braid schema plan` lists them",
                          first.type, name.second, first.constraint)));
  }
  if (default_policy != nullptr && wanted.policy.path.empty() && !schema->changes.empty()) {
    BRAID_ASSIGN(const Snapshot now, graph.read());
    const Status fits = policy::check_transition(
        *default_policy, name.second, {now.schema(), wanted.schema.text, schema->changes});
    if (!fits) return wanted.schema.locate(fits.error());
  }
  for (const SchemaChange& change : schema->changes)
    plan.steps.push_back({name, "change_schema", schema_change_text(change)});
  for (const std::string& dropped : schema->dropped_data)
    plan.steps.push_back({name, "drop_data", dropped, true});
  if (!schema->changes.empty())
    row.pending = PendingConfig{wanted, {}, {}, !schema->dropped_data.empty()};
  return Unit{};
}

Status plan_update(const GraphName& name, GraphRow row, const GraphConfig& wanted,
                   const Reconciler& graphs, Plan& plan) {
  if (row.pending) {
    if (row.pending->config == wanted) return Unit{};
    return Error(
        ErrorCode::unavailable,
        fmt::format(
            "an earlier deployment to {} is unfinished; `braid cluster status` gives the cause",
            name.second));
  }
  const std::size_t earlier_steps = plan.steps.size();
  if (!row.config.is_declared) plan.steps.push_back({name, "adopt_graph"});
  if (const auto graph = graphs.graph(name)) {
    const auto default_policy = graphs.default_policy().get();
    BRAID_TRY(plan_schema_change(name, *graph, wanted, default_policy.get(), row, plan));
  } else if (row.config.schema.text != wanted.schema.text) {
    return graph.error();
  }
  BRAID_TRY(plan_settings(name, row.config, wanted, plan));
  if (plan.steps.size() == earlier_steps) return Unit{};
  if (!row.pending) row.config = wanted;
  plan.graphs[name] = std::move(row);
  return Unit{};
}

Status plan_tenant(const std::string& name, const TenantConfig& before, TenantConfig after,
                   bool is_operator, Plan& plan) {
  if (!is_operator) {
    for (const std::string& endpoint : after.endpoints) {
      if (std::find(before.endpoints.begin(), before.endpoints.end(), endpoint) !=
          before.endpoints.end())
        continue;
      return Error(ErrorCode::denied,
                   fmt::format("the embedding provider {} is not allowed; the operator must first "
                               "declare it with `braid cluster apply` on the server's machine",
                               endpoint));
    }
    after.endpoints = before.endpoints;
  }
  plan_policy({name, ""}, before.policy, after.policy, plan);
  if (before.endpoints != after.endpoints) {
    plan.steps.push_back(
        {{name, ""},
         "allow_providers",
         after.endpoints.empty() ? "none" : fmt::to_string(fmt::join(after.endpoints, ", "))});
  }
  if (before != after) plan.tenants[name] = std::move(after);
  return Unit{};
}

std::string plan_digest(const Plan& plan) {
  base::Sha256 digest;
  digest.update(json::to_text(plan.describe()));
  for (const auto& [name, row] : plan.graphs) {
    digest.update(row.incarnation + config_text(row.pending ? row.pending->config : row.config));
  }
  for (const auto& [name, row] : plan.deleted) digest.update(row.incarnation);
  for (const auto& [name, tenant] : plan.tenants) digest.update(config_text(tenant));
  constexpr std::size_t kPlanIdDigits = 32;
  return base::hex_of(digest.finish()).substr(0, kPlanIdDigits);
}

}  // namespace

bool Plan::is_destructive() const {
  return std::any_of(steps.begin(), steps.end(),
                     [](const Step& step) { return step.is_destructive; });
}

Value::Object Plan::describe() const {
  Value::List list;
  for (const Step& step : steps) {
    list.emplace_back(json::object({{"tenant", step.graph.first},
                                    {"graph_id", step.graph.second},
                                    {"action", step.action},
                                    {"detail", step.detail},
                                    {"destructive", step.is_destructive}}));
  }
  return json::object({{"plan_id", id}, {"destructive", is_destructive()}, {"steps", list}});
}

Result<Plan> make_plan(const Declaration& declaration, const CatalogContents& contents,
                       const Reconciler& graphs, bool is_operator) {
  Plan plan;
  for (const auto& [tenant, declared] : declaration) {
    const auto known = contents.tenants.find(tenant);
    BRAID_TRY(plan_tenant(tenant, known == contents.tenants.end() ? TenantConfig() : known->second,
                          declared.config, is_operator, plan));
    for (const auto& [graph, wanted] : declared.graphs) {
      const GraphName name{tenant, graph};
      if (const auto row = contents.graphs.find(name); row != contents.graphs.end()) {
        BRAID_TRY(plan_update(name, row->second, wanted, graphs, plan));
        continue;
      }
      plan.steps.push_back({name, "create_graph", wanted.schema.path});
      BRAID_TRY(plan_settings(name, {}, wanted, plan));
      plan.graphs[name] = {{}, wanted};
    }
    for (const auto& [name, row] : contents.graphs) {
      if (name.first != tenant || !row.config.is_declared || declared.graphs.contains(name.second))
        continue;
      plan.steps.push_back({name, "delete_graph", "all of its data and history", true});
      plan.deleted[name] = row;
    }
  }
  plan.id = plan_digest(plan);
  return plan;
}

}  // namespace braid::cluster
