// SPDX-License-Identifier: Apache-2.0
// The difference between a declaration and the cluster. Planning writes nothing.
// Layer: cluster. Threads: as the Reconciler.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "server/cluster/reconciler.h"

namespace braid::cluster {

struct Plan {
  struct Step {
    /// The graph's name is empty for a step that concerns the tenant.
    GraphName graph;
    std::string action;
    std::string detail = {};
    bool is_destructive = false;
  };
  /// A digest of the steps, the new configuration and the incarnations that they affect.
  std::string id;
  std::vector<Step> steps;
  /// The rows to write. A new graph has no incarnation yet.
  std::map<GraphName, GraphRow> graphs;
  std::map<GraphName, GraphRow> deleted;
  std::map<std::string, TenantConfig> tenants;

  bool is_destructive() const;
  Value::Object describe() const;
};

/// Only the operator may name an embedding endpoint that the tenant does not have yet.
Result<Plan> make_plan(const Declaration& declaration, const CatalogContents& contents,
                       const Reconciler& graphs, bool is_operator);

}  // namespace braid::cluster
