// SPDX-License-Identifier: Apache-2.0
// The rows of the catalog graph (docs/formats/cluster.md).
// Layer: cluster. Threads: any.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "braid/graph.h"
#include "server/cluster/declaration.h"

namespace braid::cluster {

/// A tenant and one of its graphs.
using GraphName = std::pair<std::string, std::string>;

/// A configuration that takes effect once its schema has been committed to the graph.
struct PendingConfig {
  GraphConfig config;
  /// RequestRow::key of the deployment.
  std::string request;
  std::string actor;
  bool allow_drop = false;
};

struct GraphRow {
  std::string incarnation;
  GraphConfig config;
  std::optional<PendingConfig> pending = {};
};

/// A committed request and its result, which a retry receives.
struct RequestRow {
  std::string key;
  std::string tenant;
  std::string kind;
  std::string digest;
  std::int64_t revision = 0;
  Value::Object result = {};
};

struct CatalogContents {
  std::int64_t revision = 0;
  std::map<GraphName, GraphRow> graphs = {};
  std::map<std::string, TenantConfig> tenants = {};
};

std::string_view catalog_schema();
std::string config_text(const GraphConfig& graph);
std::string config_text(const TenantConfig& tenant);

Result<CatalogContents> read_catalog(const Graph& catalog);
Result<std::optional<RequestRow>> read_request(const Graph& catalog, const std::string& key);
/// The 100 latest, newest first.
Result<std::vector<RequestRow>> read_deployments(const Graph& catalog, const std::string& tenant);
Result<bool> is_deleted(const Graph& catalog, const std::string& incarnation);

/// The operations of one commit.
struct CatalogChange {
  std::vector<GraphOperation> operations;

  void put(const GraphName& name, const GraphRow& row);
  void put(const std::string& tenant, const TenantConfig& settings);
  void put(const RequestRow& request);
  void remove(const GraphName& name, const GraphRow& row);
};

}  // namespace braid::cluster
