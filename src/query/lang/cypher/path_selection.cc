// SPDX-License-Identifier: Apache-2.0
// Completes the path patterns of a Match, and joins those of a path that has a selector.
#include <algorithm>
#include <set>
#include <utility>

#include "query/lang/cypher/pending_match.h"

namespace braid::cypher {

void summarize_segments(algebra::EdgePattern& edge) {
  std::set<std::string> types;
  bool has_any_type = false;
  std::uint64_t least = 0;
  std::uint64_t most = 0;
  edge.direction = edge.path->segments.front().steps.front().direction;
  for (const algebra::PathSegment& segment : edge.path->segments) {
    for (const algebra::PathSegment::Step& step : segment.steps) {
      least += segment.repetitions_min;
      most += segment.repetitions_max;
      if (step.direction != edge.direction) edge.direction = algebra::Direction::both;
      has_any_type = has_any_type || step.types.empty();
      types.insert(step.types.begin(), step.types.end());
    }
  }
  if (has_any_type) types.clear();
  edge.types.assign(types.begin(), types.end());
  edge.hops_min =
      static_cast<std::uint32_t>(std::min<std::uint64_t>(least, algebra::kUnboundedHops));
  edge.hops_max =
      static_cast<std::uint32_t>(std::min<std::uint64_t>(most, algebra::kUnboundedHops));
}

void PendingMatch::complete_segment(algebra::EdgePattern& edge) {
  algebra::PathSegment& segment = path_of(edge).segments.front();
  const auto steps = static_cast<std::uint32_t>(segment.steps.size());
  segment.repetitions_min = edge.hops_min / steps + (edge.hops_min % steps == 0 ? 0 : 1);
  segment.repetitions_max = edge.hops_max / (edge.hops_max == algebra::kUnboundedHops ? 1 : steps);
  const auto on = [](Slot element, const algebra::Binding& test) {
    return element == test.slot ? test.value
                                : let(test.slot, algebra::slot_value(element), test.value);
  };
  std::vector<Expression> tests;
  for (std::size_t position = 1; position < segment.slots.size(); ++position) {
    for (const algebra::Binding& test : position % 2 == 0 ? edge.each_node : edge.each_edge)
      tests.push_back(on(segment.slots[position], test));
  }
  segment.conditions.insert(segment.conditions.begin(), tests.begin(), tests.end());
  for (const algebra::Binding& test : edge.each_node)
    match.conditions.push_back(on(edge.from, test));
}

// The variables inside the path become derived ones.
algebra::EdgePattern PendingMatch::join_segments() {
  algebra::EdgePattern whole{statement_.add_slot(), match.edges.front().from,
                             match.edges.back().to};
  whole.path.emplace();
  std::vector<algebra::Binding> inner;
  const auto next_part = [&] {
    const Expression parts = algebra::slot_value(whole.slot);
    return match.edges.size() == 1 ? parts : element_at(parts, inner.size());
  };
  for (algebra::EdgePattern& edge : match.edges) {
    complete_segment(edge);
    whole.path->segments.push_back(std::move(edge.path->segments.front()));
    const bool is_single = edge.traversal == algebra::Traversal::edge;
    inner.push_back({edge.slot, is_single ? element_at(next_part(), 0) : next_part()});
    if (&edge == &match.edges.back()) break;
    whole.path->segments.back().junction = edge.to;
    inner.push_back({edge.to, next_part()});
  }
  summarize_segments(whole);
  derived.insert(derived.begin(), inner.begin(), inner.end());
  for (algebra::NodePattern& node : std::exchange(match.nodes, {})) {
    if (node.slot == whole.from || node.slot == whole.to) {
      match.nodes.push_back(std::move(node));
    } else if (!node.labels.empty()) {
      match.conditions.insert(match.conditions.begin(),
                              algebra::has_labels(node.slot, std::move(node.labels)));
    }
  }
  for (PathSlots& each : paths) {
    if (each.edges.size() == match.edges.size()) each.edges = {whole.slot};
  }
  return whole;
}

void PendingMatch::add_before_selection(Expression condition, algebra::EdgePattern& edge) {
  algebra::PathPattern& path = *edge.path;
  algebra::SlotSet inner = own_slots(condition);
  inner.erase(edge.from);
  inner.erase(edge.to);
  if (inner.empty()) return add_condition(std::move(condition));
  // The segment of a single edge has the slots of the pattern itself.
  for (algebra::PathSegment& segment : path.segments) {
    const auto is_in_segment = [&](Slot slot) {
      return std::ranges::count(segment.slots, slot) != 0;
    };
    if (std::ranges::all_of(inner, is_in_segment))
      return segment.conditions.push_back(std::move(condition));
  }
  for (algebra::PathSegment& segment : path.segments) {
    if (&segment != &path.segments.back() && inner == algebra::SlotSet{segment.junction})
      return segment.junction_conditions.push_back(std::move(condition));
  }
  if (!is_length_bound(condition, edge))
    return path.conditions.push_back(without_derived(std::move(condition)));
  path.bounds.push_back(without_derived(condition));
  add_condition(std::move(condition));
}

void PendingMatch::apply_selector(algebra::Traversal traversal, std::optional<Expression> count,
                                  algebra::PathMode mode) {
  selector = Selector::applied;
  if (match.edges.empty()) return;
  if (match.edges.size() > 1 || match.edges.front().traversal == algebra::Traversal::edge)
    match.edges = {join_segments()};
  algebra::EdgePattern& edge = match.edges.front();
  path_of(edge).mode = mode;
  edge.path->count = std::move(count);
  edge.traversal = traversal;
  std::vector<Expression> conditions = std::exchange(match.conditions, {});
  for (Expression& each : std::exchange(later_conditions_, {}))
    conditions.push_back(std::move(each));
  for (Expression& each : conditions) add_before_selection(std::move(each), edge);
}

algebra::Slots PendingMatch::needs_of(const algebra::EdgePattern& edge) const {
  const algebra::PathPattern& path = *edge.path;
  algebra::SlotSet needs;
  const auto add = [&](const std::vector<Expression>& conditions, const algebra::Slots& provided) {
    for (const Expression& condition : conditions) {
      for (const Slot slot : own_slots(condition)) {
        if (std::ranges::count(provided, slot) == 0) needs.insert(slot);
      }
    }
  };
  for (const algebra::PathSegment& segment : path.segments) {
    add(segment.conditions, segment.slots);
    add(segment.junction_conditions, {});
  }
  add(path.conditions, {edge.from, edge.slot, edge.to});
  add(path.bounds, {edge.from, edge.slot, edge.to});
  if (edge.traversal == algebra::Traversal::trails && !path.bounds.empty()) needs.insert(edge.from);
  for (const algebra::Binding& each : derived) needs.erase(each.slot);
  return {needs.begin(), needs.end()};
}

void PendingMatch::finish_path(algebra::EdgePattern& edge) {
  algebra::PathPattern& path = *edge.path;
  const algebra::PathSegment& segment = path.segments.front();
  const bool is_one_step = path.segments.size() == 1 && segment.steps.size() == 1 &&
                           segment.conditions.empty() && path.conditions.empty();
  const bool is_selective = edge.traversal != algebra::Traversal::trails;
  path.is_only_for_cycles = is_selective && is_one_step && !path.count && edge.hops_min <= 1;
  if (path.is_only_for_cycles) path.bounds.clear();
  if (path.mode == algebra::PathMode::acyclic || (path.is_only_for_cycles && edge.hops_min == 0))
    path.has_cycles = false;
  const std::size_t condition_count = match.conditions.size();
  if (path.segments.size() == 1) complete_segment(edge);
  path.needs = needs_of(edge);
  const bool is_redundant = is_selective ? path.is_only_for_cycles && !path.has_cycles
                                         : is_one_step && path.mode == algebra::PathMode::trail;
  if (is_redundant && path.needs.empty()) {
    match.conditions.resize(condition_count);
    edge.path.reset();
  } else if (!path.is_only_for_cycles) {
    edge.each_edge.clear();
    edge.each_node.clear();
  }
}

}  // namespace braid::cypher
