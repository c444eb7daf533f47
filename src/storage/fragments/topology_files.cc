// SPDX-License-Identifier: Apache-2.0
// Topology files: `objects/index/<2 hex>/<operation>-<ordinal>.<16 hex>.csr`.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "storage/fragments/fragment_store.h"
#include "storage/index/edges_by_type.h"
#include "storage/index/shared_topology.h"
#include "storage/index/topology_builder.h"

namespace braid::fragments {
namespace {

// A branch that is no fork gets its own file if its readers would have to patch more edges.
constexpr std::uint64_t kPatchedEdgesMax = 16'384;

struct MissingTopology {
  TableId edges;
  TableId sources;
  TableId targets;
  index::TopologyKey key;

  std::uint64_t build_bytes() const { return 32 * key.edges + 8 * (key.sources + key.targets); }
  std::uint64_t resolver_bytes() const {
    return 48 * (key.sources + (sources == targets ? 0 : key.targets));
  }
};

bool is_current_topology(const columnar::arrow::Buffer& bytes, const index::TopologyKey& key,
                         bool is_schemaless) {
  const auto file = index::TopologyFile::open(bytes, key);
  if (!file || !file->has_directory()) return false;
  const Result<bool> is_intact = file->is_intact();
  return is_intact && *is_intact && (!is_schemaless || !file->appendix().empty());
}

// Edge types that are built at the same time and share the hash tables of their nodes.
class TopologyRound {
 public:
  /// False if the round would then need too much memory. The largest type must come first.
  bool add(const MissingTopology& type, const FragmentStore::TopologyOptions& options) {
    std::uint64_t more = types_.size() < options.crew.threads() ? type.build_bytes() : 0;
    if (!nodes_.contains(type.sources) || !nodes_.contains(type.targets))
      more += type.resolver_bytes();
    if (bytes_ + more > options.memory_bytes) return false;
    bytes_ += more;
    nodes_[type.sources].lookups += type.key.edges;
    nodes_[type.targets].lookups += type.key.edges;
    types_.push_back(type);
    return true;
  }

  template <class Write>
  void run(const table::Image& image, const FragmentStore::TopologyOptions& options,
           const Write& write) {
    options.crew.run(nodes_.size(), [&](std::size_t i) {
      auto& [table, nodes] = *std::next(nodes_.begin(), static_cast<std::ptrdiff_t>(i));
      const auto rows = table::FragmentRows::of(image, table, options.may_go_on);
      if (!rows) return;
      if (auto made = index::NodeResolver::of(*rows, nodes.lookups, options.may_go_on))
        nodes.resolver = *std::move(made);
    });
    options.crew.run(types_.size(), [&](std::size_t i) {
      const MissingTopology& type = types_[i];
      const auto& sources = nodes_.at(type.sources).resolver;
      const auto& targets = nodes_.at(type.targets).resolver;
      const auto edges = table::FragmentRows::of(image, type.edges, options.may_go_on);
      if (!edges || !sources || !targets) return;
      const auto built = index::build_topology(**edges, *sources, *targets, options.may_go_on,
                                               types_.size() == 1 ? options.crew : env::Crew());
      if (built && options.may_go_on()) write(image, type.key, *built);
    });
  }

 private:
  struct Nodes {
    std::uint64_t lookups = 0;
    std::optional<index::NodeResolver> resolver;
  };

  std::vector<MissingTopology> types_;
  std::map<TableId, Nodes> nodes_;
  std::uint64_t bytes_ = 0;
};

}  // namespace

std::string FragmentStore::topology_path_of(const table::Pin& pin, std::uint64_t identity) const {
  const std::string adjacency = index_path_of(pin.object);
  return fmt::format("{}.{:016x}{}", adjacency.substr(0, adjacency.rfind('.')), identity,
                     kTopologySuffix);
}

columnar::arrow::Buffer FragmentStore::topology_file(const table::Pin& pin,
                                                     std::uint64_t identity) const {
  auto file = map_derived(topology_path_of(pin, identity));
  return file ? *std::move(file) : columnar::arrow::Buffer();
}

bool FragmentStore::store_topologies(const table::Image& image, const TopologyOptions& options) {
  const schema::Schema& schema = image.schema();
  const auto find_missing = [&](const table::Image& files,
                                const schema::EdgeType& edge) -> std::optional<MissingTopology> {
    const auto key = index::TopologyKey::of(files, edge);
    if (!key || key->edges + (key->sources + key->targets) / 16 > options.edges_max) return {};
    const columnar::arrow::Buffer file = topology_file(*key->owner, key->identity.low);
    if (options.repairs ? is_current_topology(file, *key, edge.is_schemaless) : !file.empty())
      return {};
    const MissingTopology type{edge.id, schema.from_type(edge).id, schema.to_type(edge).id, *key};
    return TopologyRound().add(type, options) ? std::optional(type) : std::nullopt;
  };
  const auto write = [&](const table::Image& files, const index::TopologyKey& key,
                         const index::TopologyArrays& arrays) {
    const Result<std::string> appendix =
        schema.is_schemaless() ? index::EdgesByType::encode(files, arrays, key, indexes(),
                                                            options.may_go_on, options.crew)
                               : std::string();
    if (!appendix) return;
    const std::string bytes = index::TopologyFile::encode(arrays, key, *appendix);
    static_cast<void>(replace_index(topology_path_of(*key.owner, key.identity.low), bytes).ok());
  };
  std::vector<MissingTopology> missing;
  bool has_new_core = false;
  for (const schema::EdgeType& edge : schema.edge_types()) {
    const std::optional<MissingTopology> own = find_missing(image, edge);
    if (!own) continue;
    if (const std::optional<table::Image> core = index::core_of(image, edge)) {
      TopologyRound round;
      if (const auto shared = find_missing(*core, edge); shared && round.add(*shared, options)) {
        round.run(*core, options, write);
        has_new_core = true;
      }
      if (image.lineage().size() > 1) continue;
      // One updated node can have any number of edges.
      const auto patched = index::patch_core(image, edge, kPatchedEdgesMax, options.may_go_on);
      if (patched && *patched) continue;
    }
    missing.push_back(*own);
  }
  {
    const env::Lock lock(mutex_);
    const auto* const others = &built_topologies_;  // the analysis sees no lock in a lambda
    std::erase_if(missing, [&](const MissingTopology& type) {
      return options.gives_way && others->contains(type.key.identity.low);
    });
    for (const MissingTopology& type : missing) built_topologies_.insert(type.key.identity.low);
  }
  std::ranges::stable_sort(missing, std::greater<>(), &MissingTopology::build_bytes);
  for (std::size_t next = 0; next < missing.size();) {
    TopologyRound round;
    while (next < missing.size() && round.add(missing[next], options)) ++next;
    round.run(image, options, write);
  }
  {
    const env::Lock lock(mutex_);
    for (const MissingTopology& type : missing)
      built_topologies_.erase(built_topologies_.find(type.key.identity.low));
  }
  return (has_new_core || !missing.empty()) && options.may_go_on().ok();
}

void FragmentStore::prune_topologies(const std::function<std::vector<table::Image>()>& heads) {
  // The files are listed first, so that a file of a later commit is not taken for a stale one.
  std::vector<FoundFile> files;
  if (!env::refuse_link(files_, directory_) || !env::refuse_link(files_, indexes_) ||
      !find_files_in(indexes_, files))
    return;
  std::set<std::string> stale;
  for (const FoundFile& file : files) {
    if (file.path.ends_with(kTopologySuffix)) stale.insert(file.path);
  }
  if (stale.empty()) return;
  for (const table::Image& image : heads()) {
    for (const schema::EdgeType& edge : image.schema().edge_types()) {
      if (const auto key = index::stored_topology_key(image, edge))
        stale.erase(topology_path_of(*key->owner, key->identity.low));
    }
  }
  for (const std::string& path : stale) static_cast<void>(files_.remove(path).ok());
}

Status FragmentStore::verify_topologies(const table::Pin& pin) const {
  const std::string adjacency = index_path_of(pin.object);
  const std::string stem = adjacency.substr(0, adjacency.rfind('.') + 1);
  const auto names = files_.list(env::parent_of(stem));
  if (!names) return Unit{};
  for (const std::string& name : *names) {
    const std::string path = env::join(env::parent_of(stem), name);
    if (!path.starts_with(stem) || !path.ends_with(kTopologySuffix)) continue;
    const auto file = files_.map(path);
    if (file ? index::TopologyFile::is_intact((*file)->bytes())
             : file.error().code() == ErrorCode::not_found)
      continue;
    return Error(ErrorCode::corrupt, "a topology file is damaged")
        .with("file", path)
        .with("remedy", "run optimize, which rebuilds this file from the rows");
  }
  return Unit{};
}

}  // namespace braid::fragments
