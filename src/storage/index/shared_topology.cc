// SPDX-License-Identifier: Apache-2.0
#include "storage/index/shared_topology.h"

#include <algorithm>
#include <set>
#include <utility>

namespace braid::index {
namespace {

// A core lacks at most this many rows of a table, and one for this many edges.
constexpr std::uint64_t kCoreLacksRowsMax = 8192;
constexpr std::uint64_t kCoreEdgesPerLackingRow = 16;
// A branch that is no fork has its own file if that is quick to write.
constexpr std::uint64_t kOwnFileEdgesMax = std::uint64_t{1} << 20U;
// Without deletion vectors, a reader searches for the ids of all but the oldest fragments.
constexpr std::uint64_t kCoreSearchedRowsMax = 65'536;

bool has_topology_file(const table::Image& image, const std::optional<TopologyKey>& key) {
  return key && !image.fragment_source()->topology_file(*key->owner, key->identity.low).empty();
}

/// Adds the core of one table to `layers`. It includes the fragments up to `kept`. Returns the
/// position of its last fragment. Requires: the table has fragments.
Result<Position> add_core(const table::Image& image, TableId table, Position kept,
                          std::uint64_t rows_max, table::Layers& layers) {
  BRAID_ASSIGN(auto files, table::FragmentRows::ordered_fragments(image, table));
  std::uint64_t lacking = 0;
  auto last = files.rbegin();
  for (; last->position > std::max(kept, files.front().position); ++last) {
    lacking += last->pin->summary.rows;
    if (lacking > rows_max) break;
  }
  const Position end = last->position;
  std::erase_if(files, [end](const table::PinnedFragment& file) { return file.position > end; });
  std::uint64_t deleted = 0;
  std::uint64_t later = 0;
  for (const table::PinnedFragment& file : files) {
    if (file.deletes != nullptr) deleted += file.deletes->rows;
    if (file.position != files.front().position) later += file.pin->summary.rows;
  }
  const bool drops_deletes =
      deleted > 0 && deleted <= rows_max / 4 && later <= kCoreSearchedRowsMax;
  std::set<const table::Pin*> unfolded;
  BRAID_TRY(image.for_each_step(table, [&](auto&, auto, const table::LayersAt& step) -> Status {
    for (const table::PinnedFragment& file : step.pinned) unfolded.insert(file.pin.get());
    return Unit{};
  }));
  // A fold has each id once (T15), which does not hold without its deletion vectors.
  table::Fold fold{table, image.branch(), {}, {}};
  for (const table::PinnedFragment& file : files) {
    if (drops_deletes || unfolded.contains(file.pin.get())) {
      layers.add(file.position, image.branch(), *file.pin, 0);
    } else {
      fold.fragments.push_back(file);
    }
  }
  layers.add(std::make_shared<const table::Fold>(std::move(fold)));
  return end;
}

Result<EdgeTables<table::FragmentRows>> edge_tables_of(const table::Image& image,
                                                       const schema::EdgeType& type,
                                                       const table::MayGoOn& may_go_on) {
  const TableId from = image.schema().from_type(type).id;
  const TableId to = image.schema().to_type(type).id;
  EdgeTables<table::FragmentRows> rows;
  BRAID_ASSIGN(rows.edges, table::FragmentRows::of(image, type.id, may_go_on));
  BRAID_ASSIGN(rows.sources, table::FragmentRows::of(image, from, may_go_on));
  rows.targets = rows.sources;
  if (from == to) return rows;
  BRAID_ASSIGN(rows.targets, table::FragmentRows::of(image, to, may_go_on));
  return rows;
}

}  // namespace

std::optional<table::Image> core_of(const table::Image& image, const schema::EdgeType& type) {
  const auto key = TopologyKey::of(image, type);
  if (!key || (image.lineage().size() == 1 && key->edges <= kOwnFileEdgesMax) ||
      has_topology_file(image, key))
    return std::nullopt;
  const std::uint64_t rows_max = std::min(kCoreLacksRowsMax, key->edges / kCoreEdgesPerLackingRow);
  const auto layers = std::make_shared<table::Layers>();
  const Result<Position> end = add_core(image, type.id, {}, rows_max, *layers);
  const schema::Schema& schema = image.schema();
  for (const TableId nodes : std::set{schema.from_type(type).id, schema.to_type(type).id}) {
    if (!end || !add_core(image, nodes, *end, rows_max, *layers)) return std::nullopt;
  }
  table::Image core = image.with_layers(layers);
  const auto core_key = TopologyKey::of(core, type);
  if (core_key && core_key->identity == key->identity) return std::nullopt;
  return core;
}

std::optional<TopologyKey> stored_topology_key(const table::Image& image,
                                               const schema::EdgeType& type) {
  const std::optional<table::Image> core = core_of(image, type);
  return TopologyKey::of(core ? *core : image, type);
}

Result<std::optional<PatchedCore>> patch_core(const table::Image& image,
                                              const schema::EdgeType& type, std::uint64_t edges_max,
                                              const table::MayGoOn& may_go_on) {
  const std::optional<table::Image> core = core_of(image, type);
  if (!core || !has_topology_file(image, TopologyKey::of(*core, type)))
    return std::optional<PatchedCore>();
  const auto base = std::make_shared<TopologyBase>();
  BRAID_ASSIGN(base->rows, edge_tables_of(*core, type, may_go_on));
  BRAID_ASSIGN(base->lists, FragmentTopology::of(*core, base->rows.edges, base->rows.sources,
                                                 base->rows.targets, may_go_on));
  BRAID_ASSIGN(const auto rows, edge_tables_of(image.whole(), type, may_go_on));
  BRAID_ASSIGN(auto patch, TopologyPatch::of(*base, rows, edges_max));
  if (!patch) return std::optional<PatchedCore>();
  return std::optional(PatchedCore{base, *std::move(patch)});
}

}  // namespace braid::index
