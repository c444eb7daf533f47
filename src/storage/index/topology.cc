// SPDX-License-Identifier: Apache-2.0
#include "storage/index/topology.h"

#include <algorithm>
#include <utility>

#include "base/env/cache_memory.h"
#include "storage/index/topology_builder.h"

namespace braid::index {
namespace {

using state::Direction;
using table::FragmentRows;
using table::kNoRow;
using table::NumberedRows;

columnar::arrow::Buffer map_topology(const table::Image& image, const TopologyKey& key) {
  return image.fragment_source()->topology_file(*key.owner, key.identity.low);
}

}  // namespace

bool FragmentTopology::is_stored(const table::Image& image, const schema::EdgeType& type) {
  const auto key = TopologyKey::of(image, type);
  return key && !map_topology(image, *key).empty();
}

Result<std::shared_ptr<const FragmentTopology>> FragmentTopology::of(
    const table::Image& image, const std::shared_ptr<const FragmentRows>& edges,
    const std::shared_ptr<const FragmentRows>& sources,
    const std::shared_ptr<const FragmentRows>& targets, const std::function<Status()>& may_go_on) {
  auto topology = std::make_shared<FragmentTopology>(Token{});
  if (edges->end() > 0) {
    const TableId table = edges->fragments().front().pin->table;
    const auto key = TopologyKey::of(image, *image.schema().edge_type(table));
    if (key && key->edges == edges->end() && key->sources == sources->end() &&
        key->targets == targets->end())
      topology->file_ = TopologyFile::open(map_topology(image, *key), *key);
  }
  if (topology->file_) {
    topology->built_.facts = topology->file_->facts();
  } else {
    const bool is_same = sources == targets;
    BRAID_ASSIGN(const NodeResolver from, NodeResolver::of(sources, edges->end(), may_go_on));
    BRAID_ASSIGN(const NodeResolver to,
                 NodeResolver::of(targets, is_same ? 0 : edges->end(), may_go_on));
    BRAID_ASSIGN(topology->built_, build_topology(*edges, from, is_same ? from : to, may_go_on));
  }
  for (const RowNumber node : topology->built_.facts.loops) {
    topology->loops_.resize(sources->end());
    topology->loops_[node] = true;
  }
  return std::shared_ptr<const FragmentTopology>(std::move(topology));
}

void FragmentTopology::prepare(std::size_t which) const {
  LazyArray& lazy = arrays_[which];
  const env::Lock lock(lazy.mutex);
  if (lazy.is_ready) return;
  if (file_) {
    const std::size_t size_bytes = file_->size(which) * sizeof(std::uint32_t);
    lazy.memory = env::CacheMemory::of_process().allocate(size_bytes);
    auto* const values = reinterpret_cast<std::uint32_t*>(lazy.memory.get());
    env::prefault(values, size_bytes);
    file_->unpack(which, values);
    lazy.values = {values, file_->size(which)};
  } else {
    lazy.values = built_.arrays[which];
  }
  lazy.is_ready = true;
}

void Topology::add(RowNumber source, RowNumber target, RowNumber edge) {
  if (source == kNoRow || target == kNoRow) return;
  out_.push_back({source, {target, edge}});
  in_.push_back({target, {source, edge}});
}

Result<std::shared_ptr<const Topology>> Topology::of(std::shared_ptr<const FragmentTopology> base,
                                                     std::shared_ptr<const NumberedRows> edges,
                                                     const NumberedRows& sources,
                                                     const NumberedRows& targets) {
  auto topology = std::make_shared<Topology>(Token{});
  const FragmentRows& rows = *edges->base();
  using Ends = std::pair<std::string_view, std::string_view>;
  const auto ends_of = [&rows](RowNumber edge) -> Result<Ends> {
    const table::RowBlock& block = rows.block_of(edge);
    BRAID_ASSIGN(const std::string_view source, block.end_id(edge - block.first, true));
    BRAID_ASSIGN(const std::string_view target, block.end_id(edge - block.first, false));
    return Ends(source, target);
  };
  for (const NumberedRows::Delta& delta : edges->deltas()) {
    if (!delta.is_live) continue;
    const table::RowImage& row = delta.row;
    if (delta.number < rows.end()) {
      BRAID_ASSIGN(const Ends stored, ends_of(delta.number));
      if (stored == Ends(row.src, row.dst)) continue;
      topology->moved_.push_back(delta.number);
    }
    topology->add(sources.find(row.src), targets.find(row.dst), delta.number);
  }
  std::sort(topology->moved_.begin(), topology->moved_.end());
  for (const RowNumber edge : base->unresolved()) {
    const bool is_moved =
        std::binary_search(topology->moved_.begin(), topology->moved_.end(), edge);
    if (!edges->is_live(edge) || is_moved) continue;
    BRAID_ASSIGN(const Ends stored, ends_of(edge));
    topology->add(sources.find(stored.first), targets.find(stored.second), edge);
  }
  std::sort(topology->out_.begin(), topology->out_.end());
  std::sort(topology->in_.begin(), topology->in_.end());
  topology->is_plain_ =
      edges->deltas().empty() && !edges->has_hidden_rows() && topology->out_.empty();
  topology->base_ = std::move(base);
  topology->edges_ = std::move(edges);
  return std::shared_ptr<const Topology>(std::move(topology));
}

void Topology::neighbors(Direction direction, RowNumber node, std::vector<Neighbor>& out) const {
  const auto range = base_->range(direction, node);
  const std::size_t before = out.size();
  for (std::size_t i = 0; i < range.nodes.size(); ++i) {
    const RowNumber edge = range.edges[i];
    if (!is_plain_ &&
        (!edges_->is_live(edge) || std::binary_search(moved_.begin(), moved_.end(), edge))) {
      continue;
    }
    out.push_back({range.nodes[i], edge});
  }
  if (is_plain_) return;
  const std::vector<Extra>& extra = direction == Direction::kOut ? out_ : in_;
  const auto first = std::lower_bound(extra.begin(), extra.end(), node,
                                      [](const Extra& at, RowNumber n) { return at.node < n; });
  const std::size_t middle = out.size();
  for (auto at = first; at != extra.end() && at->node == node; ++at) out.push_back(at->neighbor);
  if (middle == before || middle == out.size()) return;
  const auto begin = out.begin() + static_cast<std::ptrdiff_t>(before);
  std::inplace_merge(begin, out.begin() + static_cast<std::ptrdiff_t>(middle), out.end());
}

}  // namespace braid::index
