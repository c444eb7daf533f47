// SPDX-License-Identifier: Apache-2.0
#include "storage/index/topology_patch.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace braid::index {
namespace {

/// The rows that are live, under the same number, in two sets of fragments.
class CommonRows {
 public:
  CommonRows(const table::FragmentRows& left, const table::FragmentRows& right)
      : left_(left), right_(right) {
    const auto object = [](const table::PinnedFragment& pinned) -> const std::string& {
      return pinned.pin->object;
    };
    const auto differs =
        std::ranges::mismatch(left.fragments(), right.fragments(), {}, object, object);
    const auto fragments = static_cast<std::size_t>(differs.in1 - left.fragments().begin());
    end_ = fragments == left.fragments().size() ? left.end() : left.first_of(fragments);
  }

  bool contains(RowNumber row) const {
    return row < end_ && left_.is_live(row) && right_.is_live(row);
  }

  /// The other live rows of `left`, ascending. Stops once they are more than `rows_max`.
  std::vector<RowNumber> only_left(std::uint64_t rows_max) const {
    std::vector<RowNumber> rows;
    const std::span<const std::uint64_t> words = right_.live().words();
    for (RowNumber word = 0; &left_ != &right_ && word < words.size() && rows.size() <= rows_max;
         ++word) {
      for (std::uint64_t dead = ~words[word]; dead != 0; dead &= dead - 1) {
        const RowNumber row = 64 * word + static_cast<RowNumber>(std::countr_zero(dead));
        if (row < end_ && left_.is_live(row)) rows.push_back(row);
      }
    }
    for (RowNumber row = end_; row < left_.end() && rows.size() <= rows_max; ++row) {
      if (left_.is_live(row)) rows.push_back(row);
    }
    return rows;
  }

 private:
  const table::FragmentRows& left_;
  const table::FragmentRows& right_;
  RowNumber end_ = 0;
};

/// False if they are too many.
Result<bool> add_edges_of_lost_nodes(const FragmentTopology& lists, state::Direction direction,
                                     const CommonRows& nodes, std::uint64_t edges_max,
                                     std::vector<NumberedEdge>& stale) {
  constexpr std::uint64_t kNodesPerEdit = 16;
  const std::vector<RowNumber> lost = nodes.only_left(kNodesPerEdit * edges_max);
  if (lost.size() > kNodesPerEdit * edges_max) return false;
  std::vector<RowNumber> buffer;
  for (const RowNumber node : lost) {
    BRAID_ASSIGN(const auto range, lists.read(direction, node, table::kNoRow, buffer));
    if (stale.size() + range.nodes.size() > edges_max) return false;
    for (std::size_t i = 0; i < range.nodes.size(); ++i) {
      NumberedEdge& entry = stale.emplace_back(NumberedEdge{node, range.nodes[i], range.edges[i]});
      if (direction == state::Direction::kIn) std::swap(entry.source, entry.target);
    }
  }
  return true;
}

// One pass over an array finds their endpoints, because their files may no longer exist.
Status add_lost_edges(const FragmentTopology& lists, const CommonRows& edges,
                      std::vector<NumberedEdge>& stale) {
  BRAID_TRY(lists.unpack());
  const std::span<const std::uint32_t> offsets = lists.offsets(state::Direction::kOut);
  const std::span<const RowNumber> all = lists.edges(state::Direction::kOut);
  for (std::uint32_t at = 0; at < offsets.back(); ++at) {
    if (edges.contains(all[at])) continue;
    const auto source = std::ranges::upper_bound(offsets, at) - offsets.begin() - 1;
    stale.push_back(
        {static_cast<RowNumber>(source), lists.nodes(state::Direction::kOut)[at], all[at]});
  }
  return Unit{};
}

}  // namespace

Result<std::optional<TopologyPatch>> TopologyPatch::of(const TopologyBase& base,
                                                       const EdgeTables<table::FragmentRows>& rows,
                                                       std::uint64_t edges_max) {
  const std::optional<TopologyPatch> too_large;
  const CommonRows edges(*base.rows.edges, *rows.edges);
  TopologyPatch patch{{}, CommonRows(*rows.edges, *base.rows.edges).only_left(edges_max)};
  const std::size_t lost = edges.only_left(edges_max).size();
  if (lost + patch.missing.size() + base.lists->unresolved().size() > edges_max) return too_large;
  for (const auto& [direction, nodes] :
       {std::pair(state::Direction::kOut, CommonRows(*base.rows.sources, *rows.sources)),
        std::pair(state::Direction::kIn, CommonRows(*base.rows.targets, *rows.targets))}) {
    BRAID_ASSIGN(const bool are_few,
                 add_edges_of_lost_nodes(*base.lists, direction, nodes, edges_max, patch.stale));
    if (!are_few) return too_large;
  }
  if (lost > 0) BRAID_TRY(add_lost_edges(*base.lists, edges, patch.stale));
  std::ranges::sort(patch.stale);
  patch.stale.erase(std::unique(patch.stale.begin(), patch.stale.end()), patch.stale.end());
  for (const NumberedEdge& entry : patch.stale) {
    if (edges.contains(entry.edge)) patch.missing.push_back(entry.edge);
  }
  for (const RowNumber edge : base.lists->unresolved()) {
    if (edges.contains(edge)) patch.missing.push_back(edge);
  }
  std::ranges::sort(patch.missing);
  return std::optional(std::move(patch));
}

}  // namespace braid::index
