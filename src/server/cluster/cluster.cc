// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/cluster.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/env/real.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "server/cluster/administration.h"
#include "server/cluster/shared_graph.h"
#include "server/cluster/watched_policy.h"
#include "server/policy/binding.h"
#include "storage/remote/store/aws_credentials.h"

namespace braid::cluster {
namespace {

/// Splits `[NAME=]PATH`. A URL or a path that exists is taken whole, even if it contains '='.
std::pair<std::string, std::string> split_named_path(const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos || text.find("://") < equals ||
      env::posix_file_system().stat(text))
    return {"", text};
  return {text.substr(0, equals), text.substr(equals + 1)};
}

Result<GraphStatus> parse_graph_argument(const std::string& argument) {
  const auto [name, path] = split_named_path(argument);
  const auto canonical = env::posix_file_system().canonical(path);
  GraphStatus graph{std::string(identity::kDefaultTenant), default_graph_name(path),
                    canonical ? *canonical : path};
  if (graph.name == "." || graph.name == "..") graph.name = default_graph_name(graph.path);
  if (is_storage_url(path)) {
    graph.path = printable_location(path);
  } else if (!canonical && path.find("://") != std::string::npos) {
    return Error(ErrorCode::bad_request,
                 "the URL of a graph must begin with s3:// or postgresql://");
  }
  if (name.empty()) return graph;
  const std::size_t slash = name.find('/');
  if (slash != std::string::npos) graph.tenant = name.substr(0, slash);
  graph.name = name.substr(slash + 1);
  BRAID_TRY(check_name("tenant", graph.tenant));
  BRAID_TRY(check_name("graph", graph.name));
  return graph;
}

bool is_named(const GraphStatus& graph, const std::string& name) {
  return name.empty() || graph.name == name || graph.name == name + ".braid" ||
         graph.tenant + "/" + graph.name == name;
}

/// The second name by which Registry::find() finds the graph; empty if there is none.
std::string alias_among(const std::vector<GraphStatus>& fixed, const GraphStatus& graph) {
  std::string alias = short_graph_name(graph.name);
  const auto has_it = [&](const GraphStatus& other) {
    return other.tenant == graph.tenant && other.name == alias;
  };
  if (std::ranges::any_of(fixed, has_it)) alias.clear();
  return alias;
}

Result<std::vector<GraphStatus>> parse_graph_arguments(const ClusterOptions& options) {
  std::vector<GraphStatus> graphs;
  for (const std::string& argument : options.graphs) {
    BRAID_ASSIGN(GraphStatus graph, parse_graph_argument(argument));
    for (const GraphStatus& other : graphs) {
      if (other.path == graph.path)
        return Error(ErrorCode::bad_request, graph.path + " is specified twice");
      if (other.tenant != graph.tenant || other.name != graph.name) continue;
      return Error(
          ErrorCode::bad_request,
          fmt::format("two graphs are named {}; give one another name with NAME=PATH", graph.name));
    }
    graphs.push_back(std::move(graph));
  }
  for (const std::string& argument : options.query_paths) {
    const std::string name = split_named_path(argument).first;
    if (std::any_of(graphs.begin(), graphs.end(),
                    [&](const auto& graph) { return is_named(graph, name); }))
      continue;
    return Error(ErrorCode::bad_request,
                 fmt::format("the queries {} match no graph on the command line; the graphs of a "
                             "cluster get theirs from cluster.yaml",
                             argument));
  }
  return graphs;
}

Result<std::optional<Directory>> choose_directory(const ClusterOptions& options,
                                                  const std::vector<GraphStatus>& graphs) {
  std::optional<Directory> chosen;
  if (options.open.read_only) return chosen;
  if (is_storage_url(options.directory)) {
    return Error(ErrorCode::unsupported, "a cluster's catalog cannot be in shared storage")
        .with("remedy", "create each graph with `braid init URL`, and serve it as NAME=URL");
  }
  if (!options.directory.empty()) {
    BRAID_ASSIGN(const std::string path, storage_directory(options.directory, kClusterFile));
    BRAID_ASSIGN(chosen, Directory::locate(path));
    return chosen;
  }
  for (const GraphStatus& graph : graphs) {
    if (is_storage_url(graph.path)) continue;
    const auto beside = Directory::locate(graph.path + ".cluster");
    if (beside && (!chosen || (beside->exists() && !chosen->exists()))) chosen = *beside;
  }
  return chosen;
}

/// Part of a lease holder's name, by which servers with the same graphs recognise each other.
std::string group_suffix(const std::vector<GraphStatus>& graphs) {
  std::string names;
  for (const GraphStatus& graph : graphs) {
    if (is_storage_url(graph.path)) names += fmt::format("{}/{}\n", graph.tenant, graph.name);
  }
  return names.empty() ? "" : fmt::format(" (group {:.8})", base::hex_of(base::sha256(names)));
}

class OpenCluster final : public Cluster {
 public:
  OpenCluster(ClusterOptions options, const std::optional<Directory>& directory)
      : options_(std::move(options)),
        catalog_path_(directory ? directory->catalog_path() : ""),
        administration_(options_, registry_, policy_, directory) {}
  ~OpenCluster() override { std::ignore = close(); }

  Status start(const std::vector<GraphStatus>& fixed);
  void borrow(const std::shared_ptr<const ServedGraph>& graph) {
    registry_.publish({graph->tenant, graph->name, graph->path}, graph);
    if (graph->policy != nullptr) registry_.set_policies({{graph->tenant, graph->policy}}, true);
  }

  Result<std::shared_ptr<const ServedGraph>> find(std::string_view tenant,
                                                  std::string_view name) const override {
    BRAID_ASSIGN(auto served, registry_.find({std::string(tenant), std::string(name)}));
    if (served->shared == nullptr || served->is_writer) return served;
    const std::optional<Error> failure = served->shared->placement().failure;
    if (!failure || failure->kind() == ErrorKind::kUnavailable) return served;
    return Error(ErrorCode::unavailable, "the server cannot open the graph; its log has details")
        .with("cause", std::string(name_of(failure->code())));
  }
  std::string default_graph(std::string_view tenant) const override {
    const auto first = first_graphs_.find(tenant);
    return registry_.default_graph(std::string(tenant),
                                   first == first_graphs_.end() ? "" : first->second);
  }
  std::vector<std::shared_ptr<const ServedGraph>> graphs() const override {
    return registry_.graphs();
  }
  std::shared_ptr<const policy::Policy> server_policy(std::string_view tenant) const override {
    const auto own = registry_.tenant_policy(tenant);
    return own != nullptr ? own : policy_.get();
  }
  std::shared_ptr<const policy::Policy> policy_of(const ServedGraph& graph) const override {
    return graph.policy != nullptr ? graph.policy : policy_.for_graph(graph.name, graph.alias);
  }
  WatchedPolicy& default_policy() override { return policy_; }
  bool has_policies() const override {
    return !options_.policy_file.empty() || registry_.has_policies();
  }
  std::vector<GraphStatus> statuses() const override { return registry_.statuses(); }
  const std::string& catalog_path() const override { return catalog_path_; }
  Administration& administration() override { return administration_; }
  std::vector<Error> reload() override;
  Status close() override;

 private:
  Result<ServedGraph> open_fixed(const GraphStatus& graph, const std::string& argument);
  Status serve_fixed(const GraphStatus& graph, ServedGraph served);
  Result<StoredQueries> read_queries(const GraphStatus& graph, const Graph& handle) const;
  Status reload_queries(const GraphStatus& graph) const;

  ClusterOptions options_;
  WatchedPolicy policy_;
  std::string catalog_path_;
  Registry registry_;
  Administration administration_;
  std::vector<OpenGraph> fixed_;
  /// By tenant.
  std::map<std::string, std::string, std::less<>> first_graphs_;
  std::vector<std::unique_ptr<SharedGraph>> shared_;
};

Result<ServedGraph> OpenCluster::open_fixed(const GraphStatus& graph, const std::string& argument) {
  if (is_storage_url(graph.path)) {
    shared_.push_back(
        std::make_unique<SharedGraph>(options_, registry_, graph, split_named_path(argument).second,
                                      shared_.empty() ? nullptr : shared_.front().get()));
    return shared_.back()->open();
  }
  BRAID_ASSIGN(auto opened,
               OpenGraph::announce(options_, graph.path, Graph::open(graph.path, options_.open)));
  return fixed_.emplace_back(std::move(opened)).served(options_, {graph.tenant, graph.name});
}

Result<StoredQueries> OpenCluster::read_queries(const GraphStatus& graph,
                                                const Graph& handle) const {
  SourceFiles files = SourceFiles::on_disk();
  std::vector<SourceFile> queries;
  for (const std::string& argument : options_.query_paths) {
    const auto [name, path] = split_named_path(argument);
    if (!is_named(graph, name)) continue;
    BRAID_ASSIGN(const auto found, files.read_queries(path));
    queries.insert(queries.end(), found.begin(), found.end());
  }
  BRAID_ASSIGN(const Snapshot snapshot, handle.read());
  return compile_queries(queries, snapshot.schema());
}

Status OpenCluster::reload_queries(const GraphStatus& graph) const {
  BRAID_ASSIGN(const auto served, registry_.find({graph.tenant, graph.name}));
  BRAID_ASSIGN(StoredQueries queries, read_queries(graph, served->graph));
  served->queries.replace(std::move(queries));
  return Unit{};
}

std::vector<Error> OpenCluster::reload() {
  std::vector<Error> failures;
  if (const Status keys = store::CredentialProvider::reload_all(); !keys)
    failures.push_back(keys.error().prefixed("the keys of S3"));
  for (const GraphStatus& graph : registry_.statuses()) {
    if (options_.query_paths.empty() || graph.failure || !graph.incarnation.empty()) continue;
    if (const Status read = reload_queries(graph); !read)
      failures.push_back(read.error().prefixed("the stored queries of " + graph.name));
  }
  return failures;
}

Status OpenCluster::serve_fixed(const GraphStatus& graph, ServedGraph served) {
  BRAID_ASSIGN(served.queries, read_queries(graph, served.graph));
  if (const auto rules = policy_of(served))
    BRAID_TRY(policy::check_rules_ever_fit(*rules, graph.name, served.graph));
  if (SharedGraph* const shared = served.shared) {
    shared->start(std::move(served));
  } else {
    registry_.publish(graph, std::make_shared<const ServedGraph>(std::move(served)));
  }
  return Unit{};
}

Status OpenCluster::start(const std::vector<GraphStatus>& fixed) {
  BRAID_TRY(policy_.open(options_.policy_file));
  Status damage = Unit{};
  for (std::size_t i = 0; i < fixed.size(); ++i) {
    if (options_.is_stopping && options_.is_stopping())
      return Error(ErrorCode::cancelled, "the server is shutting down");
    const GraphStatus& graph = fixed[i];
    first_graphs_.try_emplace(graph.tenant, graph.name);
    auto handle = open_fixed(graph, options_.graphs[i]);
    if (!handle && handle.error().kind() == ErrorKind::kCorrupt) {
      registry_.publish(graph, handle.error());
      damage = handle.error();
      continue;
    }
    BRAID_ASSIGN(auto opened, std::move(handle));
    opened.alias = alias_among(fixed, graph);
    const Status served = serve_fixed(graph, std::move(opened));
    if (!served) return served.error().with("graph", graph.name);
  }
  // A server needs its catalog at once, because `braid cluster apply` finds it by that socket.
  BRAID_TRY(administration_.start(!options_.directory.empty() && options_.on_open));
  return registry_.graphs().empty() ? damage : Unit{};
}

Status OpenCluster::close() {
  Status outcome = administration_.close();
  for (const auto& graph : shared_) graph->close();
  for (OpenGraph& graph : std::exchange(fixed_, {})) {
    if (Status closed = graph.close(options_); !closed) outcome = std::move(closed);
  }
  return outcome;
}

}  // namespace

bool ClusterOptions::has_shared_graphs() const {
  return std::any_of(graphs.begin(), graphs.end(), [](const std::string& argument) {
    return is_storage_url(split_named_path(argument).second);
  });
}

std::unique_ptr<Cluster> Cluster::borrowing(ServedGraph graph) {
  auto cluster = std::make_unique<OpenCluster>(ClusterOptions(), std::nullopt);
  cluster->borrow(std::make_shared<const ServedGraph>(std::move(graph)));
  return cluster;
}

Result<std::unique_ptr<Cluster>> Cluster::open(ClusterOptions options) {
  BRAID_ASSIGN(const auto fixed, parse_graph_arguments(options));
  BRAID_ASSIGN(const auto directory, choose_directory(options, fixed));
  options.open.process_name += group_suffix(fixed);
  auto cluster = std::make_unique<OpenCluster>(std::move(options), directory);
  BRAID_TRY(cluster->start(fixed));
  return cluster;
}

}  // namespace braid::cluster
