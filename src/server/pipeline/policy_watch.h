// SPDX-License-Identifier: Apache-2.0
// Follows the policy file and the identity file, binds the policies to what is being served, and
// logs each name that matches nothing. A slip (policy/slips.h) makes its policy invalid.
// Layer: pipeline. Threads: any, after start().
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/env/worker.h"
#include "server/cluster/cluster.h"
#include "server/pipeline/event_log.h"

namespace braid::server {

class PolicyWatch {
 public:
  /// `authenticator` may be null. All three outlive the watch.
  PolicyWatch(cluster::Cluster& graphs, identity::Authenticator* authenticator, EventLog& events)
      : cluster_(graphs), authenticator_(authenticator), events_(events) {}

  /// Binds once, and then starts the job. Fails if the policy file has a slip.
  Status start();
  void stop();
  /// Reads both files again soon, and logs all findings again.
  void reload();
  /// Whether a row rule does not fit the schema of a graph's `main`.
  bool has_unfit_rules() const { return has_unfit_rules_; }
  /// The number of graphs whose policy is invalid for them.
  std::size_t graphs_with_slips() const { return graphs_with_slips_; }

 private:
  using PolicyPointer = std::shared_ptr<const policy::Policy>;
  /// The findings for one graph under one policy.
  struct Binding {
    PolicyPointer policy = {};
    std::string schema = {};
    std::vector<std::string> unfit = {};
    std::vector<std::string> warnings = {};
    /// The message of RowRuleCheck; empty if it has none.
    std::string slip = {};
  };
  /// One policy text. A cluster compiles it once for each graph.
  struct Use {
    std::set<PolicyPointer> copies;
    std::vector<std::string> graph_names;
    friend bool operator==(const Use&, const Use&) = default;
  };
  /// By owner and version.
  using Uses = std::map<std::string, Use>;

  void step();
  void check_identity_file(bool is_forced);
  /// True if its findings may have changed.
  static bool bind_graph(const cluster::ServedGraph& graph, const PolicyPointer& rules,
                         Binding& binding);
  Status find_slip(const policy::Policy& rules, const std::vector<std::string>& graph_names) const;
  void bind();
  void report(const Uses& uses);

  cluster::Cluster& cluster_;
  identity::Authenticator* const authenticator_;
  EventLog& events_;
  std::atomic<bool> is_reload_wanted_ = false;
  std::atomic<bool> has_unfit_rules_ = false;
  std::atomic<std::size_t> graphs_with_slips_ = 0;

  // Only the job uses these while it runs.
  std::string identity_fault_;
  /// By the graph's path.
  std::map<std::string, Binding> bindings_;
  Uses uses_;
  std::shared_ptr<const identity::KnownNames> known_;
  std::set<std::string> logged_;
  std::unique_ptr<env::Job> job_;
};

}  // namespace braid::server
