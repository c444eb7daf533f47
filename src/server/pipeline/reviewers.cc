// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/reviewers.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/env/env.h"
#include "braid/review.h"
#include "engine/data/review/row_authority.h"
#include "formats/json/json.h"
#include "server/policy/policy_file.h"

namespace braid::server {
namespace {

using Proof = identity::Identity::Proof;

/// See docs/formats/review.md.
std::string stored_identity(const Permissions& permissions) {
  const identity::Identity& who = permissions.who;
  if (permissions.is_local()) return R"({"proof":"local"})";
  const bool is_listed = who.proof == Proof::kToken || who.proof == Proof::kSignature;
  Value::Object stored = json::object({{"proof", is_listed ? "listed" : "claimed"}});
  json::set(stored, "groups", Value::List(who.groups.begin(), who.groups.end()));
  // Attributes may be personal data, and only Cedar conditions and row rules read them.
  if (!is_listed && permissions.rules &&
      (!permissions.rules->file().cedar.empty() ||
       permissions.rules->rows(who, permissions.graph->name) != nullptr))
    json::set(stored, "attributes", who.attributes);
  return json::to_text(stored);
}

identity::Identity earlier_identity(const std::string& tenant, std::string_view actor,
                                    const Value::Object& stored) {
  identity::Identity earlier{
      .proof = json::text_in(stored, "proof") == "claimed" ? Proof::kJwt : Proof::kToken,
      .actor = std::string(actor),
      .tenant = tenant,
      .attributes = json::member<Value::Object>(stored, "attributes")};
  for (const Value& group : json::member<Value::List>(stored, "groups")) {
    if (const auto* const name = group.as<std::string>()) earlier.groups.push_back(*name);
  }
  return earlier;
}

/// Null while the policy is invalid.
std::shared_ptr<const engine::RowAuthority> row_authority_of(
    const Permissions& permissions, identity::Authenticator* authenticator) {
  if (!permissions.rules->validity()) return nullptr;
  auto authority = std::make_shared<engine::RowAuthority>();
  authority->version = permissions.rules->version();
  for (const policy::RowRule& row : permissions.rules->file().row_rules) {
    if (row.applies_to(permissions.graph->name)) authority->rules.push_back(row.rule);
  }
  if (authenticator == nullptr) return authority;
  // The graph keeps the function, so that must not keep the graph.
  authority->policies_of = [rules = permissions.rules, graph = permissions.graph->name,
                            tenant = permissions.graph->tenant, authenticator](
                               std::string_view actor,
                               std::string_view text) -> Result<engine::RowAuthority::Policies> {
    BRAID_ASSIGN(const Value::Object stored, json::parse_object(text.empty() ? "{}" : text));
    engine::RowAuthority::Policies policies;
    if (actor.empty()) return policies;
    const identity::Identity earlier = earlier_identity(tenant, actor, stored);
    const auto names = authenticator->known_names();
    // Without its claims, only a listed actor can be judged.
    if (earlier.proof != Proof::kJwt &&
        (names == nullptr || !names->actors.contains({tenant, earlier.actor})))
      return policies;
    BRAID_ASSIGN(const auto present, authenticator->present_identities(earlier));
    for (const identity::Identity& who : present) policies.push_back(rules->rows(who, graph));
    return policies;
  };
  return authority;
}

/// The policy of a session does not replace that of the server.
bool has_authority_over_rows(const Permissions& permissions) {
  return permissions.rules && permissions.graph->is_writer && !permissions.graph->replaced_policy;
}

Result<bool> policy_allows_review(const Permissions& permissions, const identity::Identity& who,
                                  const ActionRequest& review) {
  const std::string& graph = permissions.graph->name;
  for (const ActionRequest& needed : {review, ActionRequest{Action::kRead, review.branch},
                                      ActionRequest{Action::kRead, review.target_branch}}) {
    const Status allowed = permissions.rules->check(who, graph, needed);
    if (!allowed && allowed.error().code() == ErrorCode::denied) return false;
    BRAID_TRY(allowed);
  }
  return permissions.rules->rows(who, graph) == nullptr;
}

Result<bool> may_still_review(const Permissions& permissions,
                              identity::Authenticator* authenticator, std::string_view actor,
                              std::string_view text, const ActionRequest& review) {
  BRAID_ASSIGN(const Value::Object stored, json::parse_object(text.empty() ? "{}" : text));
  const std::string proof = json::text_in(stored, "proof");
  if (proof == "local") return true;
  const identity::Identity earlier = earlier_identity(permissions.graph->tenant, actor, stored);
  // It was given on the directory, or to an earlier release. Only a listed actor can be judged.
  if (proof.empty()) {
    const auto names = authenticator != nullptr ? authenticator->known_names() : nullptr;
    if (names == nullptr || !names->actors.contains({earlier.tenant, earlier.actor})) return true;
  }
  if (actor.empty()) return false;
  std::vector<identity::Identity> present{earlier};
  if (authenticator != nullptr) {
    BRAID_ASSIGN(present, authenticator->present_identities(earlier));
  }
  for (const identity::Identity& who : present) {
    BRAID_ASSIGN(const bool is_allowed, policy_allows_review(permissions, who, review));
    if (is_allowed) return true;
  }
  return false;
}

}  // namespace

void watch_reviewers(Caller& caller, const std::shared_ptr<const Permissions>& permissions,
                     identity::Authenticator* authenticator) {
  caller.home_branch = permissions->who.branch;
  caller.describe_identity = [permissions] { return stored_identity(*permissions); };
  if (!permissions->rules) return;
  const Graph& graph = permissions->graph->graph;
  // start_merge_queues() repeats it if it fails, and reports that.
  if (has_authority_over_rows(*permissions) && !permissions->rules->file().row_rules.empty() &&
      !engine::has_row_authority(graph, permissions->rules->version())) {
    static_cast<void>(
        engine::set_row_authority(graph, row_authority_of(*permissions, authenticator)).ok());
  }
  caller.may_review = [permissions, authenticator](std::string_view actor, std::string_view stored,
                                                   const ActionRequest& review) {
    return may_still_review(*permissions, authenticator, actor, stored, review);
  };
}

std::unique_ptr<env::Job> start_merge_queues(const cluster::Cluster& graphs,
                                             identity::Authenticator* authenticator,
                                             EventLog& events) {
  constexpr std::int64_t kGapMs = 1'000;
  auto step = [&graphs, authenticator, &events,
               logged = std::map<std::string, std::string>()]() mutable {
    for (const auto& served : graphs.graphs()) {
      if (!served->is_writer) continue;
      const auto permissions = std::make_shared<Permissions>(graphs);
      permissions->graph = served;
      permissions->rules = graphs.policy_of(*served);
      auto caller = std::make_shared<Caller>();
      watch_reviewers(*caller, permissions, authenticator);
      const Result<Graph> graph = served->graph.as(std::move(caller));
      const Status noted = has_authority_over_rows(*permissions)
                               ? engine::set_row_authority(
                                     served->graph, row_authority_of(*permissions, authenticator))
                               : Status(Unit{});
      Status advanced = graph ? review::advance_queue(*graph) : graph.error();
      if (advanced) advanced = noted;
      const std::string failure = advanced ? "" : served->name + ": " + to_string(advanced.error());
      if (std::exchange(logged[served->path], failure) != failure && !advanced)
        events.add("error", "merge_queue_failed", failure);
    }
    return env::NextStep::after_ms(kGapMs);
  };
  auto job = env::real_env().workers.start("merge queues", std::move(step));
  job->wake();
  return job;
}

}  // namespace braid::server
