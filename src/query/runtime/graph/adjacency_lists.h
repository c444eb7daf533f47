// SPDX-License-Identifier: Apache-2.0
// The sorted adjacency arrays of some edge tables, for loops over many nodes. EdgeReader::lists()
// provides them. They hold row numbers, so the elements here are never aliases (table_reader.h).
// Layer: runtime. Threads: one.
#pragma once

#include <span>
#include <vector>

#include "query/runtime/graph/element.h"
#include "storage/index/topology.h"

namespace braid::runtime {

/// One table in one direction.
struct AdjacencyList {
  /// Positions in the arrays.
  struct Range {
    std::uint32_t begin = 0;
    std::uint32_t size = 0;
  };
  const index::FragmentTopology* topology = nullptr;
  state::Direction direction = state::Direction::kOut;
  /// The first elements of the three tables.
  Element near = 0;
  Element far = 0;
  Element edges = 0;
  std::size_t far_rows = 0;
  std::span<const std::uint32_t> offsets = {};
  /// Null until load_nodes().
  const table::RowNumber* nodes = nullptr;

  void load_nodes() { nodes = topology->nodes(direction).data(); }
  /// Empty for a node of another table.
  Range range(Element node) const {
    const auto row = static_cast<std::size_t>(node - near);
    if (row >= offsets.size() - 1) return {};
    return {offsets[row], offsets[row + 1] - offsets[row]};
  }
  /// The part of a range that leads to `end`. The search has no branch that depends on the data.
  Range find(Range within, Element end) const {
    const auto row = static_cast<std::uint64_t>(end - far);
    if (within.size == 0) return {};
    std::uint32_t at = within.begin;
    for (std::uint32_t size = within.size; size > 1; size -= size / 2) {
      at += nodes[at + size / 2] <= row ? size / 2 : 0;
    }
    Range found{at, nodes[at] == row ? 1U : 0U};
    if (!topology->has_parallel()) return found;
    for (; found.begin > within.begin && nodes[found.begin - 1] == row; --found.begin) ++found.size;
    return found;
  }
};
using AdjacencyLists = std::vector<AdjacencyList>;

/// Counts the edges from one node to others. It searches the node's lists until that has cost as
/// much as marking its neighbors in an array.
class NeighborSet {
 public:
  /// `lists` is not empty.
  explicit NeighborSet(AdjacencyLists lists);

  void select(Element node);
  std::size_t degree() const { return degree_; }
  /// Announces so many calls of count().
  void expect(std::size_t probes);
  std::uint32_t count(Element end) const {
    if (!is_marked_) return search(end);
    const auto row = static_cast<std::size_t>(end - far_);
    const std::uint8_t mark = row < marks_.size() ? marks_[row] : 0;
    return mark == UINT8_MAX ? search(end) : mark;
  }
  /// Replaces `out` by the neighbors, ascending and distinct.
  void neighbors(std::vector<Element>& out) const;

  /// The number of edges between each pair.
  void count_pairs(std::span<const Element> from, std::span<const Element> to,
                   std::span<std::int64_t> out);
  /// The estimated cost of count_pairs() from nodes of this mean degree.
  static double cost_of_pairs(std::span<const Element> from, double degree);

 private:
  std::uint32_t search(Element end) const {
    std::uint32_t total = 0;
    for (const AdjacencyList& list : lists_) total += list.find(list.range(node_), end).size;
    return total;
  }
  void mark(bool is_marked);

  AdjacencyLists lists_;
  /// kNoElement if the lists lead to several tables, which rules out marks.
  Element far_;
  Element node_ = kNoElement;
  std::size_t degree_ = 0;
  /// For this node, and for all.
  std::size_t probes_ = 0;
  std::size_t all_probes_ = 0;
  /// By row of the far table, the number of edges up to UINT8_MAX.
  std::vector<std::uint8_t> marks_;
  bool is_marked_ = false;
};

}  // namespace braid::runtime
