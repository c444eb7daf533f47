// SPDX-License-Identifier: Apache-2.0
#include "storage/index/fragment_topology.h"

#include <utility>

#include "base/env/cache_memory.h"
#include "base/env/read_together.h"
#include "base/util/assert.h"
#include "storage/index/edges_by_type.h"
#include "storage/index/shared_topology.h"
#include "storage/index/topology_builder.h"

namespace braid::index {
namespace {

// The cost of reading one node or edge in place, in values that could be unpacked instead.
constexpr std::uint64_t kInPlaceNodeCost = 256;
constexpr std::uint64_t kInPlaceEdgeCost = 6;

columnar::arrow::Buffer map_topology_file(const table::Image& image, const TopologyKey& key) {
  return image.fragment_source()->topology_file(*key.owner, key.identity.low);
}

}  // namespace

bool FragmentTopology::is_stored(const table::Image& image, const schema::EdgeType& type) {
  const auto key = stored_topology_key(image, type);
  return key && !map_topology_file(image, *key).empty();
}

Result<TopologyArrays> FragmentTopology::Tables::build(const table::MayGoOn& may_go_on) const {
  const bool is_same = sources == targets;
  BRAID_ASSIGN(const NodeResolver from, NodeResolver::of(sources, edges->end(), may_go_on));
  BRAID_ASSIGN(const NodeResolver to,
               NodeResolver::of(targets, is_same ? 0 : edges->end(), may_go_on));
  return build_topology(*edges, from, is_same ? from : to, may_go_on);
}

Result<std::shared_ptr<const FragmentTopology>> FragmentTopology::of(
    const table::Image& image, const std::shared_ptr<const table::FragmentRows>& edges,
    const std::shared_ptr<const table::FragmentRows>& sources,
    const std::shared_ptr<const table::FragmentRows>& targets, const table::MayGoOn& may_go_on) {
  auto topology = std::make_shared<FragmentTopology>(Token{});
  topology->tables_ = {edges, sources, targets};
  if (edges->end() > 0) {
    const TableId table = edges->fragments().front().pin->table;
    const auto key = TopologyKey::of(image, *image.schema().edge_type(table));
    if (key && key->edges == edges->end() && key->sources == sources->end() &&
        key->targets == targets->end())
      topology->file_ = TopologyFile::open(map_topology_file(image, *key), *key);
    if (topology->file_ && image.schema().is_schemaless())
      topology->by_type_ = EdgesByType::open(topology->file_->appendix(), *key);
  }
  if (topology->file_) {
    topology->facts_ = topology->file_->facts();
    topology->allowance_ = std::int64_t{edges->end()} + sources->end() / 2 + targets->end() / 2;
  } else {
    BRAID_ASSIGN(topology->built_, topology->tables_.build(may_go_on));
    topology->facts_ = std::move(topology->built_->facts);
  }
  if (!topology->file_ || !topology->file_->has_directory()) BRAID_TRY(topology->unpack());
  return std::shared_ptr<const FragmentTopology>(std::move(topology));
}

std::shared_ptr<const FragmentTopology> FragmentTopology::of(TopologyArrays arrays,
                                                             std::array<RowNumber, 2> first_nodes) {
  auto topology = std::make_shared<FragmentTopology>(Token{});
  for (std::size_t side = 0; side < 2; ++side) {
    const env::LargeVector<std::uint32_t>& begins = arrays.arrays[side * kArraysPerSide + kOffsets];
    for (std::size_t i = 1; i < begins.size(); ++i)
      topology->nodes_with_edges_[side] += begins[i] != begins[i - 1] ? 1 : 0;
  }
  for (const auto& values : arrays.arrays)
    topology->array_bytes_ += sizeof(RowNumber) * values.size();
  topology->first_nodes_ = first_nodes;
  topology->facts_ = std::exchange(arrays.facts, {});
  topology->built_ = std::move(arrays);
  if (topology->has_loops())
    topology->loops_.resize(std::size_t{topology->facts_.loops.back()} + 1);
  for (const RowNumber node : topology->facts_.loops) topology->loops_[node] = true;
  topology->is_unpacked_ = true;
  return topology;
}

std::shared_ptr<const FragmentTopology> FragmentTopology::of(TopologyFile file,
                                                             const NodeSpans& spans) {
  auto topology = std::make_shared<FragmentTopology>(Token{});
  topology->first_nodes_ = {spans[0].first, spans[1].first};
  topology->nodes_with_edges_ = {spans[0].with_edges, spans[1].with_edges};
  for (std::size_t i = 0; i < kTopologyArrays; ++i)
    topology->array_bytes_ += sizeof(RowNumber) * file.size(i);
  topology->facts_ = file.facts();
  topology->allowance_ =
      static_cast<std::int64_t>(file.size(kNodes) + (spans[0].size / 2) + (spans[1].size / 2));
  topology->file_ = std::move(file);
  return topology;
}

Status FragmentTopology::unpack() const {
  if (is_unpacked()) return Unit{};
  const env::Lock lock(mutex_);
  if (is_unpacked()) return Unit{};
  // TopologyFile::open() has verified a file that has no directory.
  if (tables_.edges != nullptr && file_ && file_->has_directory()) {
    BRAID_ASSIGN(const bool is_intact, file_->is_intact());
    if (!is_intact) {
      BRAID_ASSIGN(built_, tables_.build(table::go_on));
    }
  }
  if (has_loops()) loops_.resize(std::size_t{std::ranges::max(facts_.loops)} + 1);
  for (const RowNumber node : facts_.loops) loops_[node] = true;
  tables_ = {};
  is_unpacked_ = true;
  return Unit{};
}

Status FragmentTopology::expect(std::size_t node_count) const {
  const std::int64_t affordable = allowance_ / std::int64_t{kInPlaceNodeCost};
  return std::cmp_less(node_count, affordable) ? Unit{} : unpack();
}

// A reader that unpacks in the middle of a batch needs all three arrays of its direction, whereas
// one that does so in expect() may need only the offsets. Reads therefore overdraw the allowance.
bool FragmentTopology::charge(std::uint64_t edge_count) const {
  const auto cost = static_cast<std::int64_t>(kInPlaceNodeCost + kInPlaceEdgeCost * edge_count);
  const auto overdraft = static_cast<std::int64_t>(2 * file_->size(kNodes));
  return allowance_.fetch_sub(cost, std::memory_order_relaxed) + overdraft > cost;
}

Result<FragmentTopology::Range> FragmentTopology::read_in_place(
    state::Direction direction, RowNumber node, RowNumber other,
    std::vector<RowNumber>& buffer) const {
  const std::size_t side = side_of(direction);
  std::optional<TopologyFile::Slice> slice =
      file_->slice_of(side + kOffsets, node - first_node(direction));
  if (slice && other != table::kNoRow) slice = file_->find(side + kNodes, *slice, other);
  if (slice && charge(slice->size)) {
    buffer.resize(std::size_t{2} * slice->size);
    const std::span both(buffer);
    if (file_->is_partial() && slice->size > 0) {
      BRAID_TRY(env::read_together(2, [&](std::size_t half) -> Status {
        file_->read(side + kNodes + half, slice->begin, both.subspan(half * slice->size, 1));
        return Unit{};
      }));
    }
    if (file_->read(side + kNodes, slice->begin, both.first(slice->size)) &&
        file_->read(side + kEdges, slice->begin, both.last(slice->size)))
      return Range{both.first(slice->size), both.last(slice->size)};
  }
  BRAID_TRY(unpack());
  return read(direction, node, other, buffer);
}

Result<std::uint32_t> FragmentTopology::degree(state::Direction direction, RowNumber node) const {
  node -= first_node(direction);
  if (!is_unpacked() && charge(0)) {
    if (const auto slice = file_->slice_of(side_of(direction) + kOffsets, node)) return slice->size;
  }
  BRAID_TRY(unpack());
  const std::span<const std::uint32_t> begins = offsets(direction);
  return std::size_t{node} + 1 < begins.size() ? begins[std::size_t{node} + 1] - begins[node] : 0;
}

void FragmentTopology::prepare(std::size_t which) const {
  BRAID_ASSERT(is_unpacked());
  LazyArray& lazy = arrays_[which];
  const env::Lock lock(lazy.mutex);
  if (lazy.is_ready) return;
  if (built_) {
    lazy.values = built_->arrays[which];
  } else {
    const std::size_t size_bytes = file_->size(which) * sizeof(std::uint32_t);
    lazy.memory = env::CacheMemory::of_process().allocate(size_bytes);
    auto* const values = reinterpret_cast<std::uint32_t*>(lazy.memory.get());
    env::prefault(values, size_bytes);
    file_->unpack(which, values);
    lazy.values = {values, file_->size(which)};
  }
  lazy.is_ready = true;
}

}  // namespace braid::index
