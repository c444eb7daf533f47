// SPDX-License-Identifier: Apache-2.0
// The graphs that one server has open, with their policies and stored queries.
// Layer: cluster. Threads: any.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "server/cluster/stored_query.h"
#include "server/policy/policy.h"
#include "server/policy/slips.h"

namespace braid::cluster {

class Administration;
class SharedGraph;
class WatchedPolicy;

/// Immutable. A change of configuration replaces it, and running requests keep the old one.
struct ServedGraph {
  std::string tenant;
  std::string name;
  /// A directory, or a storage URL without its password.
  std::string path;
  /// Without restrictions. Route handlers use server::Call::graph() instead.
  Graph graph;
  /// Its own. Requests use Cluster::policy_of().
  std::shared_ptr<const policy::Policy> policy = {};
  QuerySlot queries = {};
  /// The key of cursor MACs. It survives a restart.
  std::string cursor_secret = {};
  /// Null for a directory. It lives as long as the cluster.
  SharedGraph* shared = nullptr;
  /// If false, `graph` only reads, and writes go to another server.
  bool is_writer = true;
  /// `graph` is closed, and Cluster::find() waits for its successor.
  bool is_reopening = false;
  /// The other name that it answers to, if any.
  std::string alias = {};
  /// The server's policy, if `policy` is that of a session. Its row rules, too, must fit the
  /// schema.
  std::shared_ptr<const policy::Policy> replaced_policy = {};
  std::shared_ptr<policy::RowRuleCheck> row_rule_check = std::make_shared<policy::RowRuleCheck>();
};

struct ClusterOptions {
  /// Graph directories or storage URLs, each as `[[TENANT/]NAME=]PATH`.
  std::vector<std::string> graphs = {};
  /// Holds the catalog and the graphs that are created through it. Empty: `PATH.cluster` beside
  /// one of `graphs`, which is made when the first graph is created.
  std::string directory = {};
  /// For the server, and for each graph that has no policy of its own.
  std::string policy_file = {};
  /// Files or directories of stored queries for `graphs`, each as `[NAME=]PATH`.
  std::vector<std::string> query_paths = {};
  OpenOptions open = {};
  /// Called with a graph's directory after it is opened, and before it is closed. Also
  /// called for the catalog.
  std::function<Status(const std::string& path)> on_open = {};
  std::function<void(const std::string& path)> on_close = {};
  /// Reports what happens to a graph in shared storage, or to a stored policy. Called on any
  /// thread.
  std::function<void(std::string_view level, std::string_view event, std::string_view message)>
      on_event = {};
  /// HOST:PORT, for the routing tables of the other servers. Empty: this one does not serve Bolt.
  std::string bolt_address = {};
  /// Asked before each of `graphs` is opened. If true, the opening fails with `cancelled`.
  std::function<bool()> is_stopping = {};

  bool has_shared_graphs() const;
};

struct GraphStatus {
  std::string tenant;
  std::string name;
  std::string path;
  /// Empty for one of ClusterOptions::graphs.
  std::string incarnation = {};
  /// Why the graph is not served.
  std::optional<Error> failure = {};
};

class Cluster {
 public:
  static Result<std::unique_ptr<Cluster>> open(ClusterOptions options);
  /// Serves one graph that stays open when the cluster closes. It has no catalog.
  static std::unique_ptr<Cluster> borrowing(ServedGraph graph);
  virtual ~Cluster() = default;

  /// Each tenant has its own names. `not_found`; `unavailable` if it could not be opened.
  virtual Result<std::shared_ptr<const ServedGraph>> find(std::string_view tenant,
                                                          std::string_view name) const = 0;
  /// For a client that names no graph: the one named `neo4j`, or else the tenant's first of
  /// ClusterOptions::graphs, or else its only one. Empty if there is none.
  virtual std::string default_graph(std::string_view tenant) const = 0;
  /// Of all tenants.
  virtual std::vector<std::shared_ptr<const ServedGraph>> graphs() const = 0;
  /// For `graph_list` and `config_manage`; null if there is none.
  virtual std::shared_ptr<const policy::Policy> server_policy(std::string_view tenant) const = 0;
  /// Its own, or else the present one of ClusterOptions::policy_file; null if there is none.
  virtual std::shared_ptr<const policy::Policy> policy_of(const ServedGraph& graph) const = 0;
  virtual WatchedPolicy& default_policy() = 0;
  virtual bool has_policies() const = 0;
  /// Of all tenants, including the graphs that could not be opened.
  virtual std::vector<GraphStatus> statuses() const = 0;
  /// The canonical path of the catalog graph, which may not exist yet; empty if there can be none.
  virtual const std::string& catalog_path() const = 0;
  virtual Administration& administration() = 0;
  /// Reads ClusterOptions::query_paths and the keys of S3 again. Returns an error for each thing
  /// that stays as it was.
  virtual std::vector<Error> reload() = 0;
  virtual Status close() = 0;
};

}  // namespace braid::cluster
