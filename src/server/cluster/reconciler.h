// SPDX-License-Identifier: Apache-2.0
// Opens, reconfigures and closes graphs until they match the catalog. The same code runs after a
// commit and after a crash.
// Layer: cluster. Threads: one at a time.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "server/cluster/directory.h"
#include "server/cluster/registry.h"
#include "server/cluster/watched_policy.h"

namespace braid::cluster {

/// A graph for which ClusterOptions::on_open has been called.
struct OpenGraph {
  std::string path;
  Graph graph;

  static Result<OpenGraph> announce(const ClusterOptions& options, const std::string& path,
                                    Result<Graph> opened);
  Status close(const ClusterOptions& options);
  /// Without a policy or stored queries.
  ServedGraph served(const ClusterOptions& options, const GraphName& name) const;
};

class Reconciler {
 public:
  Reconciler(const ClusterOptions& options, Registry& registry, const WatchedPolicy& default_policy)
      : options_(options), registry_(registry), default_policy_(default_policy) {}

  /// Returns the catalog's contents afterwards. A graph that fails is published as failed, and is
  /// tried again by the next call.
  Result<CatalogContents> run(const Directory& directory, Graph& catalog);
  Result<Graph> graph(const GraphName& name) const;
  const WatchedPolicy& default_policy() const { return default_policy_; }
  Status close();

 private:
  struct Slot {
    std::string incarnation;
    std::optional<OpenGraph> open;
    EmbeddingProvider embedding;
    /// Absent unless the graph is being served.
    std::optional<GraphConfig> published;
  };
  /// An invalid one refuses every request over the network, until the operator replaces it.
  std::shared_ptr<const policy::Policy> stored_tenant_policy(const std::string& name,
                                                             const TenantConfig& tenant) const;
  void publish_policies(const CatalogContents& contents);
  Status open_graph(const Directory& directory, const GraphName& name,
                    const EmbeddingProvider& provider);
  Result<std::shared_ptr<const ServedGraph>> configure(const Directory& directory, Graph& catalog,
                                                       const GraphName& name, GraphRow& row);
  Status close_slot(Slot& slot);

  const ClusterOptions& options_;
  Registry& registry_;
  const WatchedPolicy& default_policy_;
  std::map<GraphName, Slot> slots_;
  std::map<std::string, TenantConfig> tenants_;
};

/// Reads the provider's key from the environment. `bad_request` if it is not set.
Result<OpenOptions> with_provider(OpenOptions options, const EmbeddingProvider& provider);

}  // namespace braid::cluster
