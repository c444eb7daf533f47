// SPDX-License-Identifier: Apache-2.0
// Creates and deletes graphs and applies deployments, each with one commit to the catalog.
// Layer: cluster. Threads: any; requests run one after another.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "braid/caller.h"
#include "server/cluster/plan.h"

namespace braid::cluster {

/// An actor who is already authorised for `config_manage`.
struct Administrator {
  std::string tenant;
  std::string actor;
  /// Has write access to the cluster directory, and so is not confined to one tenant.
  bool is_operator = false;
  /// The idempotency key, or the id of a deployment. Empty: one is generated.
  std::string key = {};
  std::string purpose = {};
  std::optional<RequestNonce> nonce = {};
};

/// The results are the bodies of the HTTP responses (docs/user/administration/clusters.md).
class Administration {
 public:
  /// Without a directory, every change is `unsupported`.
  Administration(const ClusterOptions& options, Registry& registry,
                 const WatchedPolicy& default_policy, std::optional<Directory> directory);

  /// Opens the catalog and its graphs if it exists, or if `create` is set.
  Status start(bool create);
  Status close();
  /// Nullopt unless the catalog is open.
  std::optional<Graph> catalog_graph();

  Result<Value::Object> create_graph(const Administrator& who, const std::string& graph,
                                     const GraphConfig& wanted, bool if_not_exists);
  /// `precondition_failed` if `incarnation` is neither empty nor the graph's.
  Result<Value::Object> delete_graph(const Administrator& who, const std::string& graph,
                                     const std::string& incarnation);
  Result<Value::Object> plan(const Administrator& who, const Declaration& declaration);
  /// `confirmation_required` for a destructive plan without `approval`; `precondition_failed` if
  /// `approval` is the id of another plan.
  Result<Value::Object> deploy(const Administrator& who, const Declaration& declaration,
                               const std::string& approval);
  Result<Value::Object> deployment(const Administrator& who, const std::string& id);
  /// The graphs and the latest deployments.
  Result<Value::Object> status(const Administrator& who);

 private:
  /// Decides what a request changes, and returns its result.
  using Decide = std::function<Result<Value::Object>(const Administrator&, Plan&)>;
  struct Request {
    std::string kind;
    std::string subject;
    /// A retry must repeat it.
    std::string content;
    Decide decide;
  };

  // All of these but submit() require the mutex.
  Result<Value::Object> submit(const Administrator& who, const Request& request);
  Result<Value::Object> execute(Administrator who, const Request& request, Graph& catalog);
  Result<CatalogChange> stage(const Administrator& who, const std::string& request_key,
                              Plan& changes);
  Result<Graph> open_catalog();
  Status reconcile();
  Result<Plan> checked_plan(const Administrator& who, const Declaration& declaration) const;
  Value::Object result_of(RequestRow row) const;

  const ClusterOptions& options_;
  Registry& registry_;
  std::optional<Directory> directory_;
  env::Mutex mutex_;
  Reconciler reconciler_;
  std::optional<OpenGraph> catalog_;
  CatalogContents contents_;
  bool is_closed_ = false;
};

/// An entry of GET /graphs.
Value::Object describe(const GraphStatus& graph);

}  // namespace braid::cluster
