// SPDX-License-Identifier: Apache-2.0
// Finds the cheapest order for the steps of a pattern, by dynamic programming over the set of steps
// that remain. A cost of 1 is that of scanning one row.
//
// A part of the pattern that nothing reads, and that shares only known nodes with the rest, can be
// nested: its matches are then counted and not combined with those of the other parts. If it hangs
// on one node, it is computed once for each such node, so an acyclic count takes linear time.
// Layer: plan. Threads: one.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <vector>

#include "query/plan/optimizer/estimates.h"

namespace braid::optimizer {

class JoinOrder {
 public:
  struct Step {
    /// A position in Pattern::edges, unless one of the next two is set.
    std::size_t edge = 0;
    /// A node to find by its key.
    std::optional<Slot> lookup = {};
    std::shared_ptr<const Step> nested = {};
    /// Of the input rows of a nested part: those that it runs for, and those with a match.
    double computed_fraction = 1;
    double kept_fraction = 1;
    std::shared_ptr<const Step> next = {};
  };
  struct Plan {
    double cost = 0;
    double rows = 0;
    std::shared_ptr<const Step> first = {};
  };

  JoinOrder(const Pattern& pattern, const Demand& demand, const Context& context);

  /// For all edges that can be reached from the nodes in the scope. Nothing if the pattern is too
  /// large or has a shortest path. `is_detached`: the slots before the pattern cannot be used.
  std::optional<Plan> cheapest(const Scope& scope, const std::vector<bool>& is_edge_placed,
                               bool is_detached);

 private:
  /// One bit for each edge, followed by one for each node.
  using Set = std::uint64_t;
  struct End {
    Set node = 0;
    FanOut fan_out;
    /// The other edges that read the same lists of this node.
    Set sharing = 0;
  };
  struct Node {
    Slot slot = 0;
    double rows = 0;
  };
  /// An edge with its ends, a condition with what it uses, or two edges that must differ.
  struct Link {
    Set members = 0;
    double selectivity = 1;
    double cost = 0;
    /// Whether it uses other slots too, whose values vary.
    bool is_correlated = false;
  };

  Set set_of(Slot slot) const;
  const Node& node_of(Set node) const;
  void add_edge(std::size_t position);
  void add_condition(const Condition& condition);
  /// What links connect to `part` within `open`.
  static Set connected(Set part, Set open, std::span<const Link> links);

  /// `may_nest_all`: false directly inside a nested part.
  Plan solve(Set open, double rows, bool may_nest_all);
  Plan by_expanding(std::size_t edge, Set open, double rows);
  Plan by_nesting(Set part, Set open, double rows);
  /// Follows `step`, which defines `defined`, by the checks that it enables and by the best rest.
  Plan complete(Step step, Plan so_far, Set defined, Set open);
  /// The open edges whose ends are both known.
  Set closing_edges(Set open) const;

  const Pattern& pattern_;
  const Context& context_;
  bool is_usable_ = false;
  std::vector<std::array<End, 2>> edges_;
  std::vector<Node> nodes_;
  /// Those of the edges come first.
  std::vector<Link> links_;
  Set read_ = 0;
  /// Of the current search: what it leaves undefined, and the nodes that have a known key.
  Set unreached_ = 0;
  Set keyed_ = 0;
  /// With cost and rows for each input row.
  std::map<std::tuple<Set, Set, int, bool>, Plan> solved_;
};

}  // namespace braid::optimizer
