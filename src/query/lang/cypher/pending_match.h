// SPDX-License-Identifier: Apache-2.0
// A Match while its conditions are added. Each condition goes where it prunes the search earliest
// without changing the result.
// Layer: cypher. Threads: one thread.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {

Expression for_each_element(Expression list, Slot element, Expression condition);
/// The path that one edge pattern matches.
Expression path_value(const algebra::EdgePattern& edge);
/// Sets the direction, types and hops of an edge pattern from the segments of its path.
void summarize_segments(algebra::EdgePattern& edge);

class PendingMatch {
 public:
  struct GroupVariable {
    /// The position of its quantified pattern in Match::edges, and its own in PathSegment::slots.
    std::size_t edge = 0;
    std::size_t position = 0;
  };
  enum class Selector : std::uint8_t { none, pending, applied };

  PendingMatch(algebra::Statement& statement, Slot first_slot)
      : first(first_slot), statement_(statement) {}

  algebra::Match match;
  /// Includes the named parts of paths.
  std::vector<PathSlots> paths;
  std::map<Slot, GroupVariable> groups;
  /// The variables that are computed after the Match, in order.
  std::vector<algebra::Binding> derived;
  /// The pattern declares the slots from `first` up to, but not including, `end`.
  Slot first = 0;
  Slot end = 0;
  Selector selector = Selector::none;

  /// The pattern's own slots that the value reads.
  algebra::SlotSet own_slots(const Expression& value) const;
  /// Gives the edge a path pattern of one step, unless it has one.
  algebra::PathPattern& path_of(algebra::EdgePattern& edge);

  void add_condition(Expression condition);
  /// A condition on the PathSegment::slots of each repetition of a quantified pattern.
  void add_repeated_condition(algebra::EdgePattern& edge, Expression condition);
  /// Lets a search stop early. The condition reads `list`, and if it holds, it also holds for each
  /// prefix of the list. It must also be added with add_condition().
  void prune_prefixes(const Expression& list, const Expression& condition);
  /// Replaces the only path by one search, which selects among the paths that pass the conditions
  /// so far.
  void apply_selector(algebra::Traversal traversal, std::optional<Expression> count,
                      algebra::PathMode mode);
  /// The Match, followed by the operators for the derived variables. Called once.
  Relation finish();

 private:
  // pending_match.cc
  /// Whether the optimizer can define all that it reads before a search.
  bool can_precede_search(const Expression& condition) const;
  /// The same value, computed from the slots of the Match.
  Expression without_derived(Expression value) const;
  /// Whether the value is the length of the path that consists of this edge pattern alone.
  bool is_length_of(const Expression& value, const algebra::EdgePattern& edge) const;
  /// Whether a condition that fails for a path fails for every longer one between the same ends.
  bool is_length_bound(const Expression& condition, const algebra::EdgePattern& edge) const;
  // These return false if the condition does not have their form.
  bool add_quantifier(const Expression& condition);
  bool add_step_condition(const Expression& list, const algebra::Binding& test);
  bool add_hop_bounds(const Expression& condition);
  bool add_to_shortest_path(const Expression& condition);
  void add_rechecks();

  // path_selection.cc
  /// Copies the hops and the conditions on each step to the edge's only segment.
  void complete_segment(algebra::EdgePattern& edge);
  algebra::EdgePattern join_segments();
  void add_before_selection(Expression condition, algebra::EdgePattern& edge);
  algebra::Slots needs_of(const algebra::EdgePattern& edge) const;
  /// Removes the path pattern if the other members describe the same paths.
  void finish_path(algebra::EdgePattern& edge);

  algebra::Statement& statement_;
  /// Those that read derived variables.
  std::vector<Expression> later_conditions_;
  /// The conditions that the searches test tentatively.
  std::vector<Expression> rechecks_;
};

}  // namespace braid::cypher
