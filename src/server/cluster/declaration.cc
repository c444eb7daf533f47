// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/declaration.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/env/real.h"
#include "base/util/ascii.h"
#include "braid/schemaless.h"
#include "server/cluster/stored_query.h"
#include "server/config/document.h"
#include "server/policy/binding.h"
#include "server/policy/slips.h"
#include "storage/schema/catalog.h"
#include "storage/search/embedding/client.h"

namespace braid::cluster {
namespace {

using config::Node;
using Providers = std::map<std::string, EmbeddingProvider>;

Result<std::string> relative_path(const Node& node) {
  BRAID_ASSIGN(std::string path, node.text());
  if (path.starts_with("./") && path.size() > 2) path.erase(0, 2);
  if (path.empty() || path.starts_with('/') ||
      ("/" + path + "/").find("/../") != std::string::npos) {
    return node.error("expected a relative path inside the configuration's directory");
  }
  return path;
}

Result<SourceFile> read_named_file(SourceFiles& files, const Node& node) {
  BRAID_ASSIGN(const std::string path, relative_path(node));
  return node.locate(files.read(path));
}

Result<std::vector<SourceFile>> read_query_files(SourceFiles& files, const Node& node) {
  std::vector<SourceFile> out;
  if (!node.exists() || node.is_map()) {
    BRAID_ASSIGN(const auto members, node.members());
    for (const auto& [name, query] : members) {
      BRAID_TRY(query.check_fields({"file"}));
      BRAID_ASSIGN(out.emplace_back(), read_named_file(files, query["file"]));
      out.back().query = name;
    }
    return out;
  }
  for (const Node& item : node.is_list() ? *node.items() : std::vector<Node>{node}) {
    BRAID_ASSIGN(const std::string path, relative_path(item));
    BRAID_ASSIGN(const auto found, item.locate(files.read_queries(path)));
    out.insert(out.end(), found.begin(), found.end());
  }
  return out;
}

Result<EmbeddingProvider> read_provider(const Node& node) {
  BRAID_TRY(node.check_fields({"kind", "base_url", "model", "api_key"}));
  BRAID_ASSIGN(const std::string kind, node["kind"].text("openai-compatible"));
  if (kind != "openai" && kind != "openai-compatible") {
    return node["kind"].error(
        "only openai and openai-compatible are supported; use the provider's OpenAI-compatible "
        "base_url");
  }
  EmbeddingProvider provider;
  BRAID_ASSIGN(provider.url, kind == "openai" ? node["base_url"].text("https://api.openai.com/v1")
                                              : node["base_url"].text());
  BRAID_ASSIGN(provider.model, node["model"].text(""));
  BRAID_TRY(
      node["base_url"].locate(embedding::validate({.url = provider.url, .model = provider.model})));
  if (!node["api_key"].exists()) return provider;
  BRAID_ASSIGN(const std::string key, node["api_key"].text());
  if (key.starts_with("${") && key.ends_with('}'))
    provider.key_variable = key.substr(2, key.size() - 3);
  if (provider.key_variable.empty() || !base::is_alphanumeric_or("_", provider.key_variable)) {
    return node["api_key"].error(
        "a key cannot be written in this file; name an environment variable of the server, as in "
        "${EMBED_KEY}");
  }
  return provider;
}

Result<GraphConfig> read_graph(SourceFiles& files, const Node& node, const Providers& providers) {
  BRAID_TRY(node.check_fields(
      {"schema", "schemaless", "queries", "embedding_provider", "external_blobs"}));
  if (node["external_blobs"].exists())
    return node["external_blobs"].error("external blobs are not supported; remove this field");
  GraphConfig graph{.schema = {"schemaless", std::string(kSchemaless)}, .is_declared = true};
  BRAID_ASSIGN(const bool is_schemaless, node["schemaless"].boolean(false));
  if (is_schemaless == node["schema"].exists())
    return node.error("expected either `schema: FILE` or `schemaless: true`");
  if (!is_schemaless) {
    BRAID_ASSIGN(graph.schema, read_named_file(files, node["schema"]));
  }
  BRAID_ASSIGN(graph.queries, read_query_files(files, node["queries"]));
  if (const Node provider = node["embedding_provider"]; provider.exists()) {
    BRAID_ASSIGN(const std::string name, provider.text());
    if (!providers.contains(name))
      return provider.error("providers.embedding does not declare " + name);
    graph.embedding = providers.at(name);
  }
  return graph;
}

Status bind_policy(SourceFiles& files, const Node& node, DeclaredTenant& tenant) {
  BRAID_TRY(node.check_fields({"file", "applies_to"}));
  const Node scopes = node["applies_to"];
  BRAID_ASSIGN(const auto names, scopes.texts());
  if (names.empty()) return scopes.error("expected a list of graphs, or [cluster]");
  for (const std::string& name : names) {
    if (name != "cluster" && !tenant.graphs.contains(name))
      return scopes.error("`graphs` does not declare " + name);
    SourceFile& policy = name == "cluster" ? tenant.config.policy : tenant.graphs[name].policy;
    if (!policy.path.empty()) {
      return scopes.error(
          fmt::format("{} already has the policy {}; combine the two files", name, policy.path));
    }
    BRAID_ASSIGN(policy, read_named_file(files, node["file"]));
  }
  return Unit{};
}

/// By path, each policy file with the names of its graphs.
auto uses_of_policies(const DeclaredTenant& tenant) {
  std::map<std::string, std::pair<SourceFile, std::vector<std::string>>> uses;
  uses[tenant.config.policy.path].first = tenant.config.policy;
  for (const auto& [name, graph] : tenant.graphs) {
    uses[graph.policy.path].first = graph.policy;
    uses[graph.policy.path].second.push_back(name);
  }
  return uses;
}

Result<DeclaredTenant> read_tenant(SourceFiles& files, const Node& node, const std::string& owner) {
  DeclaredTenant tenant;
  Providers providers;
  if (node["providers"].exists()) BRAID_TRY(node["providers"].check_fields({"embedding"}));
  BRAID_ASSIGN(const auto embeddings, node["providers"]["embedding"].members());
  for (const auto& [name, provider] : embeddings) {
    BRAID_ASSIGN(providers[name], read_provider(provider));
    tenant.config.endpoints.push_back(providers[name].endpoint());
  }
  BRAID_ASSIGN(const auto graphs, node["graphs"].members());
  if (graphs.size() > kTenantGraphsMax)
    return node["graphs"].error(
        fmt::format("a tenant may have at most {} graphs", kTenantGraphsMax));
  for (const auto& [name, graph] : graphs) {
    BRAID_TRY(graph.locate(check_name("graph", name)));
    BRAID_ASSIGN(tenant.graphs[name], read_graph(files, graph, providers));
  }
  BRAID_ASSIGN(const auto policies, node["policies"].members());
  for (const auto& policy : policies) BRAID_TRY(bind_policy(files, policy.second, tenant));
  for (const auto& [name, graph] : tenant.graphs) BRAID_TRY(validate(graph, owner, name));
  for (const auto& [path, use] : uses_of_policies(tenant)) {
    BRAID_ASSIGN(const auto rules, compile_policy(use.first, owner));
    if (rules != nullptr) BRAID_TRY(policy::check_graph_names(*rules, use.second));
  }
  return tenant;
}

Result<Node> read_root(SourceFiles& files, const std::string& file) {
  BRAID_ASSIGN(const SourceFile source, files.read(file));
  BRAID_ASSIGN(Node root, Node::parse(source.text, file));
  BRAID_TRY(root.check_fields(
      {"version", "metadata", "storage", "state", "graphs", "providers", "policies", "tenants"}));
  BRAID_ASSIGN(const auto version, root["version"].integer());
  if (version != 1) return root["version"].error("the only supported version is 1");
  if (root["metadata"].exists()) BRAID_TRY(root["metadata"].check_fields({"name"}));
  if (root["state"].exists()) BRAID_TRY(root["state"].check_fields({"backend", "lock"}));
  BRAID_TRY(root["state"]["lock"].boolean(true));
  BRAID_ASSIGN(const auto backend, root["state"]["backend"].text("cluster"));
  if (backend != "cluster")
    return root["state"]["backend"].error("the only supported backend is cluster");
  return root;
}

}  // namespace

Result<Declaration> read_declaration(SourceFiles& files, const std::string& file,
                                     const std::string& tenant) {
  BRAID_ASSIGN(const Node root, read_root(files, file));
  BRAID_ASSIGN(const auto tenants, root["tenants"].members());
  Declaration out;
  if (tenants.empty() || root["graphs"].exists() || root["policies"].exists() ||
      root["providers"].exists()) {
    BRAID_ASSIGN(out[tenant], read_tenant(files, root, tenant));
  }
  for (const auto& [name, node] : tenants) {
    BRAID_TRY(node.locate(check_name("tenant", name)));
    BRAID_TRY(node.check_fields({"graphs", "providers", "policies"}));
    if (out.contains(name)) return node.error("the top-level sections already declare this tenant");
    BRAID_ASSIGN(out[name], read_tenant(files, node, name));
  }
  return out;
}

Result<std::string> storage_directory(const std::string& directory, const std::string& file) {
  if (env::leads_nowhere(env::posix_file_system(), env::join(directory, file))) return directory;
  SourceFiles files = SourceFiles::on_disk(directory);
  BRAID_ASSIGN(const Node root, read_root(files, file));
  BRAID_ASSIGN(std::string storage, root["storage"].text(""));
  if (storage.empty()) return directory;
  constexpr std::string_view kFileScheme = "file://";
  if (storage.starts_with(kFileScheme)) storage.erase(0, kFileScheme.size());
  if (storage.find("://") != std::string::npos)
    return root["storage"].error("only a local directory is supported");
  return storage.starts_with('/') ? storage : env::join(directory, storage);
}

Status validate(const GraphConfig& graph, std::string_view tenant, std::string_view name) {
  const auto catalog = schema::make_catalog(graph.schema.text);
  if (!catalog) return graph.schema.locate(catalog.error());
  BRAID_TRY(compile_queries(graph.queries, graph.schema.text));
  BRAID_ASSIGN(const auto policy, compile_policy(graph.policy, tenant));
  return policy != nullptr ? policy->check_schema(name, graph.schema.text) : Unit{};
}

Status check_name(std::string_view kind, std::string_view name) {
  constexpr std::size_t kNameBytesMax = 64;
  if (name.empty() || name.size() > kNameBytesMax || name.front() == '.' || name.front() == '-' ||
      !base::is_alphanumeric_or("_-.", name)) {
    return Error(ErrorCode::bad_request,
                 fmt::format("a {} name has 1 to 64 ASCII letters, digits, '_', '-' and '.', and "
                             "does not start with '-' or '.'",
                             kind));
  }
  if (kind == "graph" && (name == "discovery" || name == "cluster")) {
    return Error(ErrorCode::bad_request,
                 fmt::format("the graph name {} is reserved; choose another", name));
  }
  return Unit{};
}

Result<std::shared_ptr<const policy::Policy>> compile_policy(const SourceFile& file,
                                                             std::string_view tenant,
                                                             policy::Origin origin) {
  if (file.path.empty()) return std::shared_ptr<const policy::Policy>();
  return policy::Policy::parse(file.text, file.path, tenant, origin);
}

std::vector<std::string> policy_warnings(const Declaration& declaration) {
  std::vector<std::string> all;
  for (const auto& [tenant, declared] : declaration) {
    for (const auto& [path, use] : uses_of_policies(declared)) {
      const auto rules = compile_policy(use.first, tenant);
      if (!rules || *rules == nullptr) continue;
      for (const auto& found :
           {policy::warnings_of(**rules), policy::unmatched_graphs(**rules, use.second)})
        all.insert(all.end(), found.begin(), found.end());
      for (const std::string& name : use.second) {
        const std::string& schema = declared.graphs.at(name).schema.text;
        for (std::string& warning : policy::impossible_comparisons(**rules, name, schema)) {
          if (std::ranges::find(all, warning) == all.end()) all.push_back(std::move(warning));
        }
      }
    }
  }
  return all;
}

}  // namespace braid::cluster
