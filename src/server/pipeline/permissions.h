// SPDX-License-Identifier: Apache-2.0
// Decides what one request may do: its route must declare the action, and the policy must allow it.
// Layer: pipeline. Threads: any.
#pragma once

#include <atomic>
#include <memory>
#include <span>
#include <string>

#include "server/cluster/cluster.h"
#include "server/pipeline/call.h"

namespace braid::server {

constexpr bool is_server_action(Action action) {
  return action == Action::kGraphList || action == Action::kConfigManage;
}

inline Error outside_socket_graph() {
  return {ErrorCode::denied, "a graph's socket gives access only to that graph"};
}

/// Shared with the request's graph handle, which may outlive the request.
class Permissions {
 public:
  explicit Permissions(const cluster::Cluster& cluster) : cluster_(cluster) {}

  /// Checks the route and the policy.
  Status authorise(const ActionRequest& request);
  /// Checks only the policy.
  Status check_policy(const ActionRequest& request);
  /// Fails only if the policy of `target`, or else of the server, allows none of the actions on
  /// anything. Requires: the caller is not local.
  Status check_any(const cluster::ServedGraph* target, std::span<const Action> actions) const;
  /// Fails only if the caller may do nothing on any graph.
  Status check_any_graph() const;
  /// Whether the caller may read main and change its home branch, which is a copy of main at first.
  bool may_start_home() const;
  /// Refuses a schema that would break a row rule of the present policy, also on the local socket.
  Status check_schema(const SchemaTransition& transition) const;
  /// Lists the graphs in which the caller may read or change a branch.
  ServerDescription describe_server() const;
  /// Whether one of the route's actions was checked.
  bool was_asked() const { return was_asked_; }
  void note_asked() { was_asked_ = true; }
  /// Whether a write was authorised since the last call.
  bool take_allowed_write() { return allowed_write_.exchange(false); }
  bool is_local() const { return who.proof == identity::Identity::Proof::kLocal; }

  // These are set before the handler runs.
  const Route* route = nullptr;
  identity::Identity who;
  /// Null if the route concerns no graph.
  std::shared_ptr<const cluster::ServedGraph> graph;
  /// The graph's policy when the handler began. Null if it has none.
  std::shared_ptr<const policy::Policy> rules;
  /// The request came through the socket of one graph.
  bool is_confined = false;

 private:
  bool declares(Action action) const;
  /// A caller with a home branch writes to no other, whatever the policy allows.
  Status check_home(const ActionRequest& request) const;
  Status check_without_policy(Action action) const;

  const cluster::Cluster& cluster_;
  std::atomic<bool> was_asked_ = false;
  std::atomic<bool> allowed_write_ = false;
};

}  // namespace braid::server
