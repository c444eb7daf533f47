// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/permissions.h"

#include <algorithm>

#include <fmt/format.h>

#include "engine/api/fields.h"
#include "server/policy/binding.h"

namespace braid::server {

bool Permissions::declares(Action action) const {
  return std::count(route->actions.begin(), route->actions.end(), action) > 0;
}

Status Permissions::authorise(const ActionRequest& request) {
  BRAID_TRY(api::check_declared(*route, request));
  BRAID_TRY(check_policy(request));
  if (!request.method.empty()) allowed_write_ = true;
  return Unit{};
}

Status Permissions::check_policy(const ActionRequest& request) {
  if (declares(request.action)) was_asked_.store(true, std::memory_order_relaxed);
  const bool is_on_server = is_server_action(request.action);
  if (is_confined && is_on_server) {
    return Error(ErrorCode::denied, "a graph's socket gives access only to that graph");
  }
  if (is_local()) return Unit{};
  if (is_on_server || !graph) {
    if (const auto of_server = cluster_.server_policy(who.tenant))
      return of_server->check(who, "", request);
  } else if (rules) {
    return rules->check(who, graph->name, request);
  }
  // A server with identities lets no anonymous request get this far.
  if (who.proof == identity::Identity::Proof::kNone && !cluster_.has_policies()) return Unit{};
  return Error(ErrorCode::denied,
               fmt::format("no policy allows the action {}", name_of(request.action)))
      .with("actor", who.actor)
      .with("action", std::string(name_of(request.action)))
      .with("remedy", "allow it in a policy, and start the server with --policy FILE");
}

Status Permissions::check_schema(const SchemaTransition& transition) const {
  for (const auto& each : {cluster_.policy_of(*graph), graph->replaced_policy}) {
    if (each != nullptr) BRAID_TRY(policy::check_transition(*each, graph->name, transition));
  }
  return Unit{};
}

}  // namespace braid::server
