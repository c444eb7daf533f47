// SPDX-License-Identifier: Apache-2.0
// What requests see: each graph together with its policy, replaced in one step.
// Layer: cluster. Threads: any.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/env/mutex.h"
#include "server/cluster/catalog.h"
#include "server/cluster/cluster.h"

namespace braid::cluster {

class Registry {
 public:
  using Policies = std::map<std::string, std::shared_ptr<const policy::Policy>, std::less<>>;

  /// Waits up to ten seconds for a suspended graph.
  Result<std::shared_ptr<const ServedGraph>> find(const GraphName& name) const;
  /// Whether the name refers to one of ClusterOptions::graphs.
  bool is_fixed(const GraphName& name) const;
  /// As in Cluster. `first` may be empty.
  std::string default_graph(const std::string& tenant, const std::string& first) const;
  std::vector<std::shared_ptr<const ServedGraph>> graphs() const;
  std::vector<GraphStatus> statuses() const;
  std::shared_ptr<const policy::Policy> tenant_policy(std::string_view tenant) const;
  bool has_policies() const;

  void publish(GraphStatus status, const Result<std::shared_ptr<const ServedGraph>>& served);
  /// Makes new requests wait for the next publish().
  void suspend(const GraphName& name);
  void remove(const GraphName& name);
  void set_policies(Policies by_tenant, bool any_graph_has_one);

 private:
  struct Entry {
    GraphStatus status;
    /// Null if it has failed or is suspended.
    std::shared_ptr<const ServedGraph> served;
  };
  const Entry* lookup(const GraphName& name) const BRAID_REQUIRES(mutex_);

  mutable env::Mutex mutex_;
  mutable env::CondVar changed_;
  std::map<GraphName, Entry> entries_ BRAID_GUARDED_BY(mutex_);
  Policies policies_ BRAID_GUARDED_BY(mutex_);
  std::atomic<bool> has_policies_ = false;
};

Error no_such_graph(const std::string& name);

}  // namespace braid::cluster
