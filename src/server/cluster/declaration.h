// SPDX-License-Identifier: Apache-2.0
// What a cluster.yaml declares, with the text of the files that it names.
// Layer: cluster. Threads: values.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "server/cluster/source_files.h"
#include "server/policy/policy.h"

namespace braid::cluster {

inline constexpr const char* kClusterFile = "cluster.yaml";
inline constexpr std::size_t kTenantGraphsMax = 256;

struct EmbeddingProvider {
  /// Empty: the graph uses the server's own endpoint, if there is one.
  std::string url = {};
  std::string model = {};
  /// The server's environment variable that holds the API key.
  std::string key_variable = {};
  friend bool operator==(const EmbeddingProvider&, const EmbeddingProvider&) = default;

  /// What the operator must allow: this key may be sent to this URL.
  std::string endpoint() const {
    return key_variable.empty() ? url : "${" + key_variable + "} at " + url;
  }
};

struct GraphConfig {
  SourceFile schema = {};
  std::vector<SourceFile> queries = {};
  SourceFile policy = {};
  EmbeddingProvider embedding = {};
  /// Made or adopted by a deployment, so that a deployment without the graph deletes it.
  bool is_declared = false;
  friend bool operator==(const GraphConfig&, const GraphConfig&) = default;
};

struct TenantConfig {
  /// For `graph_list` and `config_manage`.
  SourceFile policy = {};
  /// EmbeddingProvider::endpoint() of each provider.
  std::vector<std::string> endpoints = {};
  friend bool operator==(const TenantConfig&, const TenantConfig&) = default;
};

struct DeclaredTenant {
  TenantConfig config = {};
  std::map<std::string, GraphConfig> graphs = {};
};

/// By tenant. A deployment leaves other tenants as they are.
using Declaration = std::map<std::string, DeclaredTenant>;

/// Reads and validates `file` and all that it names. Its top-level sections belong to `tenant`.
Result<Declaration> read_declaration(SourceFiles& files, const std::string& file,
                                     const std::string& tenant);
/// The cluster directory for a configuration in `directory`: its `storage`, or else `directory`.
Result<std::string> storage_directory(const std::string& directory, const std::string& file);

/// Checks the schema, and the stored queries and the policy against it.
Status validate(const GraphConfig& graph, std::string_view tenant, std::string_view name);
/// `kind` is "graph", "tenant", "query" or "deployment".
Status check_name(std::string_view kind, std::string_view name);
/// Null if there is no file.
Result<std::shared_ptr<const policy::Policy>> compile_policy(
    const SourceFile& file, std::string_view tenant,
    policy::Origin origin = policy::Origin::kWritten);
/// The names in the declared policies that match nothing.
std::vector<std::string> policy_warnings(const Declaration& declaration);

}  // namespace braid::cluster
