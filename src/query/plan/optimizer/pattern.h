// SPDX-License-Identifier: Apache-2.0
// A Match with its labels and edge types resolved to tables, and its conditions analysed.
// Layer: plan. Threads: values.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "query/plan/optimizer/scope.h"

namespace braid::optimizer {

struct PatternNode {
  std::vector<std::string> labels;
  /// Further tests of its labels, such as `n:A OR n:B`. At most one in a schemaless graph.
  std::vector<Expression> label_choices;
  /// The tables that have the labels, and those of them that the node's edges also allow.
  Tables labelled;
  Tables tables;
  double rows = 0;
  /// Positions in Pattern::edges.
  std::vector<std::size_t> edges;
  /// In a schemaless graph: both kinds of test as one, and see SlotFacts::likely_labels.
  algebra::LabelTest required_labels;
  algebra::LabelTest likely_labels;
};

struct PatternEdge {
  algebra::EdgePattern pattern;
  Tables tables;
  double rows = 0;
  /// In a schemaless graph: its types, and Degrees::sum_of_squares of its sources and targets.
  algebra::LabelTest required_types = {};
  std::array<double, 2> degree_squares = {};

  bool is_one_hop() const { return pattern.hops_min == 1 && pattern.hops_max == 1; }
  /// Whether it is read from adjacency lists, without a search.
  bool is_adjacency() const {
    return pattern.traversal == algebra::Traversal::edge ||
           (pattern.traversal == algebra::Traversal::reachable && is_one_hop());
  }
  Slot other_end(Slot end) const { return end == pattern.from ? pattern.to : pattern.from; }
  algebra::Direction direction_from(Slot end) const {
    return end == pattern.from ? pattern.direction : reverse(pattern.direction);
  }
  std::span<const Slot> needs() const {
    return pattern.path ? std::span(pattern.path->needs) : std::span<const Slot>();
  }
  bool is_shortest() const {
    return pattern.traversal == algebra::Traversal::shortest ||
           pattern.traversal == algebra::Traversal::all_shortest;
  }
};

struct Condition {
  enum class Placement : std::uint8_t { early, tentative, last };
  Expression expression;
  /// The slots of the pattern that it uses and that were not defined before.
  Slots needs;
  /// Whether it uses a slot that was defined before.
  bool is_correlated = false;
  /// Whether one of those is not SlotFacts::is_fixed.
  bool varies_with_input = false;
  Placement placement = Placement::early;
  /// The fraction of rows that it is expected to keep.
  double selectivity = 1;
  /// Set if it says only that these two nodes differ.
  std::optional<std::pair<Slot, Slot>> separates = {};
};

struct Pattern {
  std::map<Slot, PatternNode> nodes;
  std::vector<PatternEdge> edges;
  std::vector<Condition> conditions;
  /// For each slot that the pattern defines, the positions of the conditions that need it.
  std::map<Slot, std::vector<std::size_t>> conditions_of;
  bool has_distinct_edges = true;
  Slots starts;
  /// Every Condition::separates, with the smaller slot first.
  std::set<std::pair<Slot, Slot>> separated;
};

/// Splits each AND whose operands may be evaluated apart.
std::vector<Expression> conjuncts_of(std::vector<Expression> conditions, const Context& context);
Condition::Placement placement_of(const Expression& condition, const Context& context);
bool runs_subquery(const Expression& expression);

Pattern resolve(algebra::Match match, const Scope& scope, const Context& context);

/// Whether a plan must check that these two steps do not match the same edge.
bool may_repeat_edge(const PatternEdge& left, const PatternEdge& right, const Pattern& pattern,
                     const schema::Schema& schema);
/// The node tables that edges of these tables lead to.
Tables far_ends(const Tables& edges, algebra::Direction direction, const schema::Schema& schema);

}  // namespace braid::optimizer
