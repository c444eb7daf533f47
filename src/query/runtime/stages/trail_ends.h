// SPDX-License-Identifier: Apache-2.0
// Finds the nodes at which the trails of `hops_min` to `hops_max` edges from one node end, each
// once, for a `hops_min` of at least 2. A trail repeats no edge, so distances alone do not decide
// it.
//
// It lists the *prefixes*, the trails of `hops_min - 1` edges. From the end of each it searches
// breadth first without the edges of that prefix. This is exact, and visits no more than listing
// all trails would. Whenever the searches have repeated enough work, it prunes the rest:
//
// - A node whose distance is within the hops is an end, because a shortest path is a trail.
// - Only nearer nodes are then *undecided*. A prefix or search continues only where a walk, which
//   may repeat edges, could still reach an undecided node with a permitted length.
//
// Layer: runtime. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "query/runtime/graph/edge_reader.h"
#include "query/runtime/graph/element_map.h"

namespace braid::runtime {

class TrailEnds {
 public:
  static constexpr std::uint32_t kHopsMinMax = 64;
  /// Called at most once for each node after a start().
  using ReadHops = std::function<Result<std::span<const Hop>>(Element node)>;

  /// Requires: 2 <= hops_min <= min(hops_max, kHopsMinMax).
  TrailEnds(const algebra::EdgePattern& pattern, ReadHops read_hops, datum::Budget& budget);

  void start(Element node);
  bool is_done() const { return prefix_.empty(); }
  /// Does some of the work, which may find more ends. Requires: not is_done().
  Status advance();
  /// Those found so far, in that order.
  std::span<const Element> ends() const { return ends_; }
  bool has_end(Element node);

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX;
  struct Node {
    Element element = kNoElement;
    /// Its positions in `arcs_`. Both are kNone until they are read.
    std::uint32_t begin = kNone;
    std::uint32_t end = kNone;
    /// Its position in `queue_`, if that entry has this node.
    std::uint32_t visit = kNone;
    /// A lower bound on its distance to an undecided node.
    std::uint32_t to_undecided = 0;
    /// Bit `i` is clear if no prefix that is here after `i` edges can lead to an undecided node.
    std::uint64_t useful_depths = UINT64_MAX;
    bool is_end = false;
  };
  struct Arc {
    Element edge = kNoElement;
    std::uint32_t to = 0;
  };
  struct PrefixStep {
    Arc arc;
    /// How many arcs of its node have been tried.
    std::uint32_t tried = 0;
  };
  struct Visit {
    std::uint32_t node = 0;
    std::uint32_t distance = 0;
    Element first_edge = kNoElement;
  };

  std::uint32_t number_of(Element node);
  Status read(std::uint32_t node);
  std::span<const Arc> arcs_of(const Node& node) const;
  void add_end(std::uint32_t node);
  bool is_in_prefix(Element edge) const;
  const Visit* visit_of(std::uint32_t node) const;
  void enqueue(Visit visit);

  Status extend_prefix();
  Status expand_next();
  Status prune();
  Status add_distant_ends();
  Status measure_distances_to_undecided();

  const std::uint32_t hops_min_;
  const std::uint32_t hops_max_;
  const bool is_undirected_;
  const ReadHops read_hops_;
  datum::Budget& budget_;
  datum::Reservation memory_;

  // The part of the graph that has been read. The start is node 0.
  ElementMap numbers_;
  std::vector<Node> nodes_;
  std::vector<Arc> arcs_;
  std::vector<Element> ends_;

  /// Its first entry is the start, without an edge.
  std::vector<PrefixStep> prefix_;
  /// Empty between two searches.
  std::vector<Visit> queue_;
  std::size_t expanded_ = 0;

  /// The arcs that have been followed since the last prune(), and the ends that it knew.
  std::uint64_t work_ = 0;
  std::optional<std::size_t> pruned_ends_;
};

}  // namespace braid::runtime
