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
  /// Positions in the stored arrays, or in the node's own list if its edges have changed.
  struct Range {
    std::uint32_t begin = 0;
    std::uint32_t size = 0;
    const index::Topology::Range* edited = nullptr;
  };
  const index::Topology* topology = nullptr;
  state::Direction direction = state::Direction::kOut;
  /// The first elements of the three tables.
  Element near = 0;
  Element far = 0;
  Element edges = 0;
  std::size_t far_rows = 0;
  std::span<const std::uint32_t> offsets = {};
  /// Null if there are none.
  const index::Topology::Edits* edits = nullptr;
  /// The node that `offsets` begin with.
  Element first_listed = 0;
  /// Null until load_nodes().
  const table::RowNumber* nodes = nullptr;

  void load_nodes() { nodes = topology->stored().nodes(direction).data(); }

  /// At this end of the stored edges, or at the far end.
  double mean_degree(bool is_far) const;

  // A node of another table has no edges.
  std::uint32_t degree(Element node) const {
    const index::EdgeEdits* const edited = edits_of(node);
    return stored_range(node).size +
           (edited == nullptr ? 0 : static_cast<std::uint32_t>(edited->growth()));
  }
  Range range(Element node) const {
    const index::EdgeEdits* const edited = edits_of(node);
    if (edited == nullptr) [[likely]]
      return stored_range(node);
    return edited_range(*topology, direction, row_number(node), *edited);
  }
  /// Rows of the far table, ascending. Requires load_nodes(), as do nodes_of() and find().
  std::span<const table::RowNumber> neighbors(Element node) const {
    const Range all = range(node);
    return {nodes_of(all) + all.begin, all.size};
  }
  // The arrays that a range has positions in.
  const table::RowNumber* nodes_of(const Range& part) const {
    return part.edited == nullptr ? nodes : part.edited->nodes.data();
  }
  const table::RowNumber* edges_of(const Range& part) const {
    return (part.edited == nullptr ? topology->stored().edges(direction) : part.edited->edges)
        .data();
  }
  /// The part of a range that leads to `end`. The search has no branch that depends on the data.
  Range find(Range within, Element end) const {
    const auto row = static_cast<std::uint64_t>(end - far);
    if (within.size == 0) return {};
    const table::RowNumber* const rows = nodes_of(within);
    std::uint32_t at = within.begin;
    for (std::uint32_t size = within.size; size > 1; size -= size / 2) {
      at += rows[at + size / 2] <= row ? size / 2 : 0;
    }
    Range found{at, rows[at] == row ? 1U : 0U, within.edited};
    if (!topology->may_have_parallel()) return found;
    for (; found.begin > within.begin && rows[found.begin - 1] == row; --found.begin) ++found.size;
    return found;
  }

 private:
  Range stored_range(Element node) const {
    const auto row = static_cast<std::size_t>(node - first_listed);
    if (row >= offsets.size() - 1) return {};
    return {offsets[row], offsets[row + 1] - offsets[row]};
  }
  const index::EdgeEdits* edits_of(Element node) const {
    if (edits == nullptr || static_cast<std::uint64_t>(node - near) >= table::kNoRow)
      return nullptr;
    return (*edits)[row_number(node)].get();
  }
  static Range edited_range(const index::Topology& all, state::Direction side, table::RowNumber row,
                            const index::EdgeEdits& edited);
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
