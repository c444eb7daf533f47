// SPDX-License-Identifier: Apache-2.0
#include "index/topology.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"

namespace braid::index {
namespace {

using state::Direction;
using table::FragmentRows;
using table::kNoRow;
using table::NumberedRows;

RowNumber live_number(const FragmentRows& rows, std::string_view id) {
  const RowNumber row = rows.newest(id);
  return row != kNoRow && rows.is_live(row) ? row : kNoRow;
}

/// Where the edges of each node begin, and behind the last where they end.
std::vector<std::uint32_t> offsets_of(const std::vector<RowNumber>& node_of_edge, RowNumber nodes) {
  std::vector<std::uint32_t> offsets(std::size_t{nodes} + 1);
  for (const RowNumber node : node_of_edge) {
    if (node != kNoRow) ++offsets[std::size_t{node} + 1];
  }
  for (std::size_t i = 1; i < offsets.size(); ++i) offsets[i] += offsets[i - 1];
  return offsets;
}

}  // namespace

Status FragmentTopology::resolve(const table::Image& image, const FragmentRows& edges,
                                 const FragmentRows& sources, const FragmentRows& targets,
                                 const std::function<Status()>& may_go_on, Ends& ends) {
  constexpr std::uint32_t kNodesAtOnce = 4'096;
  ends.source.assign(edges.end(), kNoRow);
  ends.target.assign(edges.end(), kNoRow);
  for (std::size_t i = 0; i < edges.fragments().size(); ++i) {
    BRAID_ASSIGN(const auto adjacency, image.adjacency_of(edges.fragments()[i]));
    const RowNumber first = edges.first_of(i);
    for (std::uint32_t node = 0; node < adjacency->node_count(); ++node) {
      if (node % kNodesAtOnce == 0) BRAID_TRY(may_go_on());
      const std::string_view id = adjacency->node_id(node);
      BRAID_ASSIGN(const auto leaving, adjacency->edges_of(node, Direction::kOut));
      BRAID_ASSIGN(const auto arriving, adjacency->edges_of(node, Direction::kIn));
      const RowNumber source = leaving.empty() ? kNoRow : live_number(sources, id);
      for (const std::uint32_t edge : leaving) ends.source[first + edge] = source;
      if (arriving.empty()) continue;
      const bool is_same = &sources == &targets && !leaving.empty();
      const RowNumber target = is_same ? source : live_number(targets, id);
      for (const std::uint32_t edge : arriving) ends.target[first + edge] = target;
    }
  }
  return Unit{};
}

Result<std::shared_ptr<const FragmentTopology>> FragmentTopology::of(
    const table::Image& image, const std::shared_ptr<const FragmentRows>& edges,
    const std::shared_ptr<const FragmentRows>& sources,
    const std::shared_ptr<const FragmentRows>& targets, const std::function<Status()>& may_go_on) {
  auto topology = std::make_shared<FragmentTopology>(Token{});
  if (edges->end() > 0) {
    sources->index_ids();
    targets->index_ids();
  }
  Ends ends;
  BRAID_TRY(resolve(image, *edges, *sources, *targets, may_go_on, ends));
  for (RowNumber edge = 0; edge < edges->end(); ++edge) {
    const bool is_live = edges->is_live(edge);
    if (is_live && ends.source[edge] != kNoRow && ends.target[edge] != kNoRow) continue;
    if (is_live) topology->unresolved_.push_back(edge);
    ends.source[edge] = ends.target[edge] = kNoRow;
  }

  Side& out = topology->out_;
  Side& in = topology->in_;
  out.offsets = offsets_of(ends.source, sources->end());
  in.offsets = offsets_of(ends.target, targets->end());
  const std::size_t size = out.offsets.back();
  BRAID_TRY(may_go_on());
  // I5: edges by target, filled into their sources in that order, ascend by target there; and the
  // other way round.
  std::vector<RowNumber> by_target(size);
  std::vector<std::uint32_t> next(in.offsets.begin(), in.offsets.end() - 1);
  for (RowNumber edge = 0; edge < edges->end(); ++edge) {
    if (ends.target[edge] != kNoRow) by_target[next[ends.target[edge]]++] = edge;
  }
  BRAID_TRY(may_go_on());
  out.nodes.resize(size);
  out.edges.resize(size);
  next.assign(out.offsets.begin(), out.offsets.end() - 1);
  for (const RowNumber edge : by_target) {
    const std::uint32_t at = next[ends.source[edge]]++;
    out.nodes[at] = ends.target[edge];
    topology->has_parallel_ = topology->has_parallel_ || (at > out.offsets[ends.source[edge]] &&
                                                          out.nodes[at - 1] == out.nodes[at]);
    if (ends.source[edge] == ends.target[edge]) {
      topology->loops_.resize(out.offsets.size());
      topology->loops_[ends.source[edge]] = true;
    }
    out.edges[at] = edge;
  }
  BRAID_TRY(may_go_on());
  in.nodes.resize(size);
  in.edges.resize(size);
  next.assign(in.offsets.begin(), in.offsets.end() - 1);
  for (std::size_t i = 0; i < size; ++i) {
    const RowNumber edge = out.edges[i];
    const std::uint32_t at = next[ends.target[edge]]++;
    in.nodes[at] = ends.source[edge];
    in.edges[at] = edge;
  }
  return std::shared_ptr<const FragmentTopology>(std::move(topology));
}

void Topology::add(RowNumber source, RowNumber target, RowNumber edge) {
  if (source == kNoRow || target == kNoRow) return;
  out_.push_back({source, {target, edge}});
  in_.push_back({target, {source, edge}});
}

std::shared_ptr<const Topology> Topology::of(std::shared_ptr<const FragmentTopology> base,
                                             std::shared_ptr<const NumberedRows> edges,
                                             const NumberedRows& sources,
                                             const NumberedRows& targets) {
  auto topology = std::make_shared<Topology>(Token{});
  const FragmentRows& rows = *edges->base();
  const auto ends_of = [&rows](RowNumber edge) {
    const table::RowBlock& block = rows.block_of(edge);
    return std::pair(block.columns.src->bytes(edge - block.first),
                     block.columns.dst->bytes(edge - block.first));
  };
  for (const NumberedRows::Delta& delta : edges->deltas()) {
    if (!delta.is_live) continue;
    const table::RowImage& row = delta.row;
    if (delta.number < rows.end()) {
      if (ends_of(delta.number) == std::pair<std::string_view, std::string_view>(row.src, row.dst))
        continue;
      topology->moved_.push_back(delta.number);
    }
    topology->add(sources.find(row.src), targets.find(row.dst), delta.number);
  }
  std::sort(topology->moved_.begin(), topology->moved_.end());
  for (const RowNumber edge : base->unresolved()) {
    const bool is_moved =
        std::binary_search(topology->moved_.begin(), topology->moved_.end(), edge);
    if (!edges->is_live(edge) || is_moved) continue;
    const auto [source, target] = ends_of(edge);
    topology->add(sources.find(source), targets.find(target), edge);
  }
  std::sort(topology->out_.begin(), topology->out_.end());
  std::sort(topology->in_.begin(), topology->in_.end());
  topology->is_plain_ =
      edges->deltas().empty() && !edges->has_hidden_rows() && topology->out_.empty();
  topology->base_ = std::move(base);
  topology->edges_ = std::move(edges);
  return topology;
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
