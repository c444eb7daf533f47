// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/permissions.h"

#include <algorithm>

#include <fmt/format.h>

#include "engine/api/fields.h"
#include "server/policy/binding.h"

namespace braid::server {
namespace {

/// Whether the request deletes the actor's own home branch. Whoever may change that branch may
/// discard it, unless a rule denies the deletion.
bool may_discard_home(const policy::Policy& rules, const identity::Identity& who,
                      std::string_view graph, const ActionRequest& request) {
  if (request.action != Action::kBranchDelete || request.sets_first_fence || who.branch.empty() ||
      request.target_branch != who.branch ||
      !rules.check(who, graph, {Action::kChange, who.branch}))
    return false;
  const Result<policy::Decision> decision =
      rules.explain(who, {name_of(request.action), graph, {}, who.branch});
  return decision && decision->rules.empty() && decision->errors.empty();
}

}  // namespace

bool Permissions::declares(Action action) const {
  return std::count(route->actions.begin(), route->actions.end(), action) > 0;
}

Status Permissions::authorise(const ActionRequest& request) {
  if (request.sets_first_fence) return check_policy(request);  // the write has passed the route
  BRAID_TRY(api::check_declared(*route, request));
  BRAID_TRY(check_policy(request));
  if (!request.method.empty()) allowed_write_ = true;
  return Unit{};
}

Status Permissions::check_home(const ActionRequest& request) const {
  using enum Action;
  std::string_view written;
  switch (request.action) {
    case kChange:
    case kMaintain: written = request.branch; break;
    case kBranchCreate:
    case kBranchDelete:
    case kBranchMerge:
    case kSchemaApply: written = request.target_branch; break;
    case kTagManage:
    case kReclaim:
    case kAdmin:
    case kConfigManage: break;
    default: return Unit{};
  }
  if (who.branch.empty() || written == who.branch) return Unit{};
  return Error(ErrorCode::denied, "these credentials may write only to their home branch")
      .with("actor", who.actor)
      .with("action", std::string(name_of(request.action)))
      .with("home_branch", who.branch)
      .with("remedy", "write to that branch, and open a merge request");
}

bool Permissions::may_start_home() const {
  if (!rules) return check_without_policy(Action::kChange).ok();
  return rules->check(who, graph->name, {Action::kRead, "main"}) &&
         rules->check(who, graph->name, {Action::kChange, who.branch});
}

Status Permissions::check_policy(const ActionRequest& request) {
  if (declares(request.action)) was_asked_.store(true, std::memory_order_relaxed);
  const bool is_on_server = is_server_action(request.action);
  if (is_confined && is_on_server) return outside_socket_graph();
  if (is_local()) return Unit{};
  BRAID_TRY(check_home(request));
  if (is_on_server || !graph) {
    if (const auto of_server = cluster_.server_policy(who.tenant))
      return of_server->check(who, "", request);
  } else if (rules) {
    if (!may_discard_home(*rules, who, graph->name, request))
      BRAID_TRY(rules->check(who, graph->name, request));
    // The rows that show a rule to be misspelt may have come with the last commit.
    const Status sound = graph->row_rule_check->run(*rules, graph->name, graph->graph);
    if (sound || rules->rows(who, graph->name) == nullptr) return Unit{};
    return sound.error().code() == ErrorCode::bad_request ? policy::policy_unavailable()
                                                          : sound.error();
  }
  return check_without_policy(request.action);
}

Status Permissions::check_any(const cluster::ServedGraph* target,
                              std::span<const Action> actions) const {
  const auto policy =
      target != nullptr ? cluster_.policy_of(*target) : cluster_.server_policy(who.tenant);
  if (policy == nullptr) return check_without_policy(actions.front());
  return policy->check_any(who, target != nullptr ? std::string_view(target->name) : "", actions);
}

Status Permissions::check_any_graph() const {
  std::vector<Action> actions;
  for (std::size_t i = 0; i < std::size(kActionNames); ++i) {
    if (!is_server_action(static_cast<Action>(i))) actions.push_back(static_cast<Action>(i));
  }
  for (const auto& each : cluster_.graphs()) {
    if (each->tenant != who.tenant) continue;
    const Status allowed = check_any(each.get(), actions);
    if (allowed || allowed.error().code() != ErrorCode::denied) return Unit{};
  }
  return Error(ErrorCode::denied, "the policy does not allow this actor anything on any graph")
      .with("actor", who.actor);
}

ServerDescription Permissions::describe_server() const {
  constexpr Action kUses[] = {Action::kRead, Action::kChange};
  ServerDescription out{
      .databases = {}, .database = graph ? graph->name : "", .groups = who.groups};
  const std::string usual = cluster_.default_graph(who.tenant);
  for (const auto& each : cluster_.graphs()) {
    if (each->tenant != who.tenant || (is_confined && each->name != out.database)) continue;
    if (is_local() || check_any(each.get(), kUses))
      out.databases.push_back({each->name, each->name == usual, each->is_writer});
  }
  return out;
}

Status Permissions::check_without_policy(Action action) const {
  // A server with identities lets no anonymous request get this far.
  if (who.proof == identity::Identity::Proof::kNone && !cluster_.has_policies()) return Unit{};
  return Error(ErrorCode::denied, fmt::format("no policy allows the action {}", name_of(action)))
      .with("actor", who.actor)
      .with("action", std::string(name_of(action)))
      .with("remedy", "allow it in a policy, and start the server with <serve.policy FILE>"_refs);
}

Status Permissions::check_schema(const SchemaTransition& transition) const {
  for (const auto& each : {cluster_.policy_of(*graph), graph->replaced_policy}) {
    if (each != nullptr) BRAID_TRY(policy::check_transition(*each, graph->name, transition));
  }
  return Unit{};
}

}  // namespace braid::server
