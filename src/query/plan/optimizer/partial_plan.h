// SPDX-License-Identifier: Apache-2.0
// The plan of one pattern while its nodes, edges and conditions are placed. match_planner.cc
// chooses the starts and joins, and edge_steps.cc follows the edges.
//
// Not thread-safe.
#pragma once

#include <set>

#include "query/plan/optimizer/access_path.h"
#include "query/plan/optimizer/join_order.h"
#include "query/plan/optimizer/match_planner.h"

namespace braid::optimizer {

/// One plan under construction. It is copied to try several starts.
class PartialPlan {
 public:
  PartialPlan(const Pattern& pattern, Scope scope, const Demand& demand, JoinOrder& order,
              const Context& context)
      : pattern_(pattern),
        join_order_(order),
        context_(context),
        demand_(demand),
        scope_(std::move(scope)),
        is_edge_placed_(pattern.edges.size()),
        is_condition_placed_(pattern.conditions.size()) {}

  /// Checks the slots that are defined before the pattern.
  void begin();
  /// Places all nodes and edges, in the cheapest order that it finds.
  Result<PartialPlan> cheapest(const WantedOrder* order) &&;
  /// Adds the remaining conditions.
  Relation finish(Scope& scope) &&;

 private:
  /// Alternatives that are compared for one step, which keeps large patterns linear.
  static constexpr std::size_t kAlternativesMax = 64;

  void emit(Operator op, double factor);
  void filter(Expression condition, double factor,
              algebra::Filter::Mode mode = algebra::Filter::Mode::exact);
  /// `source`: the tables that the node can come from, if known. `has_labels_tested`: the operator
  /// before has applied PatternNode::required_labels.
  void bind_node(Slot slot, const std::optional<Tables>& source, bool has_labels_tested = false);
  void place_conditions(Slot slot, const std::vector<std::size_t>& counted = {});
  void place_condition(std::size_t position, bool is_counted);

  std::vector<AccessPath> starts(const WantedOrder* order) const;
  double rows_after_filters(const AccessPath& path) const;
  void start(AccessPath path);
  bool look_up_far_end();
  Status start_or_join();
  Status join(Slot member);
  void emit_join(PartialPlan right, const SlotSet& slots);
  Status complete();

  bool follow_cheapest_order();
  void follow(const JoinOrder::Step* step);
  void nest(const JoinOrder::Step& step);

  Slot start_of(const PatternEdge& edge) const;
  double fan_out(const PatternEdge& edge) const;
  void add_intersections(std::size_t position, algebra::Expand& step) const;
  std::size_t next_edge() const;
  /// A slot that must be defined before the edge is followed.
  std::optional<Slot> missing_for(const PatternEdge& edge) const;
  /// Takes one step towards defining a node or edge.
  void approach(Slot slot);
  void add_end_conditions(algebra::EdgePattern& step) const;
  void expand(std::size_t position);
  void place_defined_edge(std::size_t position);
  void note_placed(std::size_t position);
  bool may_share_edges(const PatternEdge& left, const PatternEdge& right) const {
    return may_repeat_edge(left, right, pattern_, context_.schema);
  }
  void filter_shared_edges(std::size_t position);

  const Pattern& pattern_;
  JoinOrder& join_order_;
  const Context& context_;
  const Demand& demand_;
  Scope scope_;
  /// Whether this is the right side of a join, which cannot see the slots before the pattern.
  bool is_detached_ = false;
  Relation operators_;
  double cost_ = 0;
  std::set<Slot> open_nodes_;
  std::optional<Slot> last_bound_;
  /// Whether each row so far comes from a lookup of its own.
  bool is_after_point_lookup_ = false;
  /// The unplaced edges that have a defined end.
  std::set<std::size_t> frontier_;
  std::vector<std::size_t> placed_edges_;
  std::vector<bool> is_edge_placed_;
  std::vector<bool> is_condition_placed_;
};

}  // namespace braid::optimizer
