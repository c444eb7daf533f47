// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/reconciler.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/env/terminal.h"
#include "base/util/ascii.h"
#include "base/util/references.h"
#include "braid/embedding.h"
#include "formats/json/json.h"
#include "server/policy/binding.h"

namespace braid::cluster {
namespace {

/// Commits the pending schema to the graph, and then the outcome to the catalog. If the graph
/// refuses the schema, it keeps its whole earlier configuration.
Status finish_pending(Graph& catalog, Graph graph, const GraphName& name, GraphRow& row) {
  if (!row.pending) return Unit{};
  const PendingConfig pending = *row.pending;
  SchemaOptions options;
  options.actor = pending.actor;
  options.key = pending.request + "/" + row.incarnation;
  options.purpose = "deploy the schema of " + name.second;
  options.allow_drop = pending.allow_drop;
  const auto applied = graph.apply_schema(pending.config.schema.text, options);
  CatalogChange change;
  GraphRow finished{row.incarnation, applied ? pending.config : row.config};
  if (!applied) {
    const Error& error = applied.error();
    const bool is_refusal =
        error.kind() == ErrorKind::kInvalid || error.kind() == ErrorKind::kConflict ||
        error.code() == ErrorCode::stale_fence || error.code() == ErrorCode::resource_limit;
    if (!is_refusal) return error;
    BRAID_ASSIGN(auto request, read_request(catalog, pending.request));
    if (request) {
      json::set(request->result, "error",
                fmt::format("the graph {} keeps its earlier configuration: {}", name.second,
                            error.message()));
      change.put(*request);
    }
  }
  change.put(name, finished);
  BRAID_TRY(catalog.apply(change.operations, options));
  row = std::move(finished);
  return Unit{};
}

}  // namespace

Result<OpenOptions> with_provider(OpenOptions options, const EmbeddingProvider& provider) {
  if (provider.url.empty()) return options;
  EmbeddingOptions embedding{.url = provider.url, .model = provider.model};
  if (!provider.key_variable.empty()) {
    const std::string key = env::environment_variable(provider.key_variable).value_or("");
    embedding.api_key = base::trim_end(key);
    if (embedding.api_key.empty()) {
      return Error(
          ErrorCode::bad_request,
          fmt::format(
              "the embedding key ${} is not set; set it for the process that opens the cluster",
              provider.key_variable));
    }
  }
  options.embedding = std::make_shared<const EmbeddingOptions>(std::move(embedding));
  return options;
}

Result<OpenGraph> OpenGraph::announce(const ClusterOptions& options, const std::string& path,
                                      Result<Graph> opened) {
  BRAID_ASSIGN(Graph handle, std::move(opened));
  if (options.on_open) BRAID_TRY(options.on_open(path));
  return OpenGraph{path, std::move(handle)};
}

Status OpenGraph::close(const ClusterOptions& options) {
  if (options.on_close) options.on_close(path);
  return graph.close();
}

ServedGraph OpenGraph::served(const ClusterOptions& options, const GraphName& name) const {
  return {name.first,
          name.second,
          path,
          graph,
          {},
          {},
          cursor_secret_of(path, !options.open.read_only)};
}

std::shared_ptr<const policy::Policy> Reconciler::stored_tenant_policy(
    const std::string& name, const TenantConfig& tenant) const {
  const auto compiled = compile_policy(tenant.policy, name, policy::Origin::kStored);
  if (compiled) return *compiled;
  if (options_.on_event) options_.on_event("error", "policy_invalid", compiled.error().message());
  return policy::Policy::invalid(compiled.error());
}

void Reconciler::publish_policies(const CatalogContents& contents) {
  Registry::Policies policies;
  for (const auto& [name, tenant] : contents.tenants) {
    if (tenant.policy.path.empty()) continue;
    policies[name] = tenants_[name] == tenant ? registry_.tenant_policy(name)
                                              : stored_tenant_policy(name, tenant);
  }
  const bool has_any =
      std::any_of(contents.graphs.begin(), contents.graphs.end(),
                  [](const auto& entry) { return !entry.second.config.policy.path.empty(); });
  registry_.set_policies(std::move(policies), has_any);
  tenants_ = contents.tenants;
}

Status Reconciler::close_slot(Slot& slot) {
  auto open = std::exchange(slot.open, std::nullopt);
  return open ? open->close(options_) : Unit{};
}

Status Reconciler::open_graph(const Directory& directory, const GraphName& name,
                              const EmbeddingProvider& provider) {
  Slot& slot = slots_[name];
  if (slot.open && slot.embedding == provider) return Unit{};
  BRAID_ASSIGN(const OpenOptions open, with_provider(options_.open, provider));
  registry_.suspend(name);
  BRAID_TRY(close_slot(slot));
  BRAID_TRY(directory.publish(slot.incarnation));
  const std::string path = directory.graph_path(slot.incarnation);
  BRAID_ASSIGN(slot.open, OpenGraph::announce(options_, path, Graph::open(path, open)));
  slot.embedding = provider;
  return Unit{};
}

Result<std::shared_ptr<const ServedGraph>> Reconciler::configure(const Directory& directory,
                                                                 Graph& catalog,
                                                                 const GraphName& name,
                                                                 GraphRow& row) {
  if (row.pending) {
    // The old row rules must not be applied to the new schema, nor the new ones to the old.
    if (row.pending->config.policy != row.config.policy) registry_.suspend(name);
    BRAID_TRY(open_graph(directory, name, row.pending->config.embedding));
    BRAID_TRY(finish_pending(catalog, *graph(name), name, row));
  }
  BRAID_TRY(open_graph(directory, name, row.config.embedding));
  ServedGraph served =
      OpenGraph{directory.graph_path(row.incarnation), *graph(name)}.served(options_, name);
  BRAID_ASSIGN(served.queries, compile_queries(row.config.queries, row.config.schema.text));
  BRAID_ASSIGN(served.policy,
               compile_policy(row.config.policy, name.first, policy::Origin::kStored));
  if (served.policy != nullptr)
    BRAID_TRY(policy::check_rules_ever_fit(*served.policy, name.second, served.graph));
  return std::make_shared<const ServedGraph>(std::move(served));
}

Result<CatalogContents> Reconciler::run(const Directory& directory, Graph& catalog) {
  BRAID_ASSIGN(CatalogContents contents, read_catalog(catalog));
  for (auto at = slots_.begin(); at != slots_.end();) {
    const auto row = contents.graphs.find(at->first);
    if (row != contents.graphs.end() && row->second.incarnation == at->second.incarnation) {
      ++at;
      continue;
    }
    registry_.remove(at->first);
    // The deletion is committed. The next start removes any files that remain.
    std::ignore = close_slot(at->second);
    std::ignore = directory.remove(at->second.incarnation);
    at = slots_.erase(at);
  }
  publish_policies(contents);
  for (auto& [name, row] : contents.graphs) {
    if (registry_.is_fixed(name)) {
      return Error(
          ErrorCode::already_exists,
          fmt::format("the cluster already has a graph {}; serve the other one as NAME=PATH",
                      name.second));
    }
    Slot& slot = slots_[name];
    if (!row.pending && slot.published == row.config) continue;
    slot.incarnation = row.incarnation;
    const auto served = configure(directory, catalog, name, row);
    slot.published = served ? std::optional(row.config) : std::nullopt;
    registry_.publish(
        {name.first, name.second, directory.graph_path(row.incarnation), row.incarnation}, served);
  }
  publish_policies(contents);
  BRAID_ASSIGN(const Snapshot snapshot, catalog.read());
  contents.revision = static_cast<std::int64_t>(snapshot.version().value);
  return contents;
}

Result<Graph> Reconciler::graph(const GraphName& name) const {
  if (const auto slot = slots_.find(name); slot != slots_.end()) {
    if (const auto& open = slot->second.open) return open->graph;
  }
  return Error(
      ErrorCode::unavailable,
      fmt::format("the graph {} could not be opened; `<@cluster status>` gives the cause"_refs,
                  name.second));
}

Status Reconciler::close() {
  Status outcome = Unit{};
  for (auto& [name, slot] : slots_) {
    registry_.remove(name);
    if (Status closed = close_slot(slot); !closed) outcome = std::move(closed);
  }
  slots_.clear();
  return outcome;
}

}  // namespace braid::cluster
