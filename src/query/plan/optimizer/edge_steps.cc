// SPDX-License-Identifier: Apache-2.0
// The steps of a PartialPlan that follow an edge or a path.
#include <cmath>

#include "query/plan/optimizer/estimates.h"
#include "query/plan/optimizer/partial_plan.h"

namespace braid::optimizer {
namespace {

using algebra::Direction;
using algebra::slot_value;
using algebra::Traversal;
using datum::Comparison;
using Kind = Expression::Kind;

Expression choice(Expression condition, Expression then, Expression otherwise) {
  Expression out = algebra::binary(Kind::choice, std::move(condition), std::move(then));
  out.operands.push_back(std::move(otherwise));
  return out;
}

}  // namespace

// An edge between two known nodes is searched in the shorter lists, those of the larger table.
// A path is searched from the node that was found earlier, which consecutive rows tend to share.
Slot PartialPlan::start_of(const PatternEdge& edge) const {
  const Slot from = edge.pattern.from;
  const Slot to = edge.pattern.to;
  if (!scope_.has(from)) return to;
  const auto& path = edge.pattern.path;
  if (path && !path->bounds.empty() && !edge.is_shortest()) return from;
  if (scope_.has(to) && (path || edge.pattern.traversal == Traversal::trails))
    return from == last_bound_ ? to : from;
  const bool has_choice = scope_.has(to) && edge.is_adjacency() && demand_.is_read_only;
  return has_choice && pattern_.nodes.at(to).rows > pattern_.nodes.at(from).rows ? to : from;
}

double PartialPlan::fan_out(const PatternEdge& edge) const {
  const Slot from = start_of(edge);
  const FanOut fan = fan_out_of(edge, from, pattern_, context_);
  if (scope_.has(edge.other_end(from))) return fan.between;
  const std::vector<std::size_t>& others = pattern_.nodes.at(from).edges;
  const bool turns = std::any_of(others.begin(), others.end(), [&](std::size_t other) {
    return is_edge_placed_[other] && share_lists(edge, pattern_.edges[other], from);
  });
  return turns ? fan.weighted : fan.mean;
}

void PartialPlan::add_intersections(std::size_t position, algebra::Expand& step) const {
  const Slot end = step.pattern.to;
  for (const std::size_t other : pattern_.nodes.at(end).edges) {
    const PatternEdge& edge = pattern_.edges[other];
    const Slot known = edge.other_end(end);
    if (other == position || !edge.is_adjacency() || !scope_.has(known)) continue;
    step.within.push_back({known, edge.direction_from(known), edge.tables, edge.pattern.types});
  }
}

std::size_t PartialPlan::next_edge() const {
  std::size_t best = *frontier_.begin();
  double best_rank = HUGE_VAL;
  std::size_t compared = 0;
  for (const std::size_t position : frontier_) {
    const PatternEdge& edge = pattern_.edges[position];
    const Slot end = scope_.has(edge.pattern.from) ? edge.pattern.to : edge.pattern.from;
    double rank = scope_.has(end) ? 0 : rows_after_filters({end, {}, {}, fan_out(edge)});
    if (!context_.switches.choose_order) rank = 0;
    if (missing_for(edge)) rank = 1e150;
    if (edge.is_shortest()) rank = 1e200;  // it must avoid the edges of all other steps
    if (rank < best_rank) {
      best = position;
      best_rank = rank;
    }
    if (++compared == kAlternativesMax) break;
  }
  return best;
}

void PartialPlan::filter_shared_edges(std::size_t position) {
  if (!pattern_.has_distinct_edges) return;
  const auto as_list = [](const PatternEdge& edge) {
    Expression value = slot_value(edge.pattern.slot);
    if (edge.pattern.traversal != Traversal::edge) return value;
    return algebra::unary(Kind::list, std::move(value));
  };
  const PatternEdge& edge = pattern_.edges[position];
  for (const std::size_t earlier : placed_edges_) {
    const PatternEdge& other = pattern_.edges[earlier];
    if (!may_share_edges(edge, other)) continue;
    if (edge.pattern.traversal == Traversal::edge && other.pattern.traversal == Traversal::edge) {
      filter(algebra::compare(Comparison::not_equal, slot_value(edge.pattern.slot),
                              slot_value(other.pattern.slot)),
             1);
      continue;
    }
    const Slot each = context_.statement.add_slot();
    Expression none =
        algebra::binary(Kind::for_none, as_list(edge),
                        algebra::binary(Kind::in_list, slot_value(each), as_list(other)));
    none.slot = each;
    filter(std::move(none), 1);
  }
}

void PartialPlan::note_placed(std::size_t position) {
  is_edge_placed_[position] = true;
  frontier_.erase(position);
  placed_edges_.push_back(position);
  scope_.slots[pattern_.edges[position].pattern.slot] = {std::nullopt, false};
}

std::optional<Slot> PartialPlan::missing_for(const PatternEdge& edge) const {
  for (const Slot slot : edge.needs()) {
    if (!scope_.has(slot)) return slot;
  }
  return std::nullopt;
}

void PartialPlan::approach(Slot slot) {
  for (std::size_t position = 0; position < pattern_.edges.size(); ++position) {
    const algebra::EdgePattern& edge = pattern_.edges[position].pattern;
    if (edge.slot != slot) continue;
    return frontier_.contains(position) ? expand(position) : approach(edge.from);
  }
  start(choose_access(slot, pattern_.nodes.at(slot).tables, pattern_, scope_, nullptr, context_));
}

void PartialPlan::add_end_conditions(algebra::EdgePattern& step) const {
  const PatternNode& node = pattern_.nodes.at(step.to);
  std::vector<Expression>& out = step.path->end_conditions = node.label_choices;
  if (!node.labels.empty()) out.push_back(algebra::has_labels(step.to, node.labels));
  const auto is_known = [&](Slot slot) { return slot == step.to || scope_.has(slot); };
  for (const std::size_t position : pattern_.conditions_of.at(step.to)) {
    const Condition& condition = pattern_.conditions[position];
    if (!algebra::is_volatile(condition.expression) &&
        std::ranges::all_of(condition.needs, is_known))
      out.push_back(condition.expression);
  }
}

void PartialPlan::expand(std::size_t position) {
  const PatternEdge& edge = pattern_.edges[position];
  if (const std::optional<Slot> missing = missing_for(edge)) return approach(*missing);
  algebra::Expand step{edge.pattern, edge.tables};
  step.is_reversed = start_of(edge) != edge.pattern.from;
  if (step.is_reversed) {
    std::swap(step.pattern.from, step.pattern.to);
    step.pattern.direction = reverse(step.pattern.direction);
  }
  const Slot end = step.pattern.to;
  const Direction direction = step.pattern.direction;
  if (edge.is_shortest() && !scope_.has(end)) {  // with a known end, the search can stop early
    AccessPath path =
        choose_access(end, pattern_.nodes.at(end).tables, pattern_, scope_, nullptr, context_);
    if (path.scanned.empty() && !path.conditions.empty() && path.rows <= 64) {
      return start(std::move(path));
    }
  }
  const bool is_closing = step.is_closing = scope_.has(end);
  if (step.pattern.path && !is_closing) add_end_conditions(step.pattern);
  step.repeats_only_loops = direction != Direction::both;
  for (std::size_t i = 0; pattern_.has_distinct_edges && i < placed_edges_.size(); ++i) {
    if (!may_share_edges(edge, pattern_.edges[placed_edges_[i]])) continue;
    const algebra::EdgePattern& other = pattern_.edges[placed_edges_[i]].pattern;
    step.distinct_from.push_back(other.slot);
    const bool arrives = (other.to == step.pattern.from && other.direction == direction) ||
                         (other.from == step.pattern.from && other.direction == reverse(direction));
    if (!arrives || other.traversal != Traversal::edge) step.repeats_only_loops = false;
  }
  if (!is_closing && edge.is_adjacency()) {
    if (context_.switches.intersect) add_intersections(position, step);
    for (const std::size_t each : pattern_.conditions_of.at(end)) {
      const auto& pair = pattern_.conditions[each].separates;
      const Slot other = !pair ? end : pair->first == end ? pair->second : pair->first;
      if (!scope_.has(other)) continue;
      step.other_than.push_back(other);
      is_condition_placed_[each] = true;
    }
  }
  const bool tests_labels =
      !is_closing && edge.pattern.traversal == Traversal::edge && !edge.pattern.path;
  if (tests_labels) step.to_labels = pattern_.nodes.at(end).required_labels;
  emit({std::move(step)}, fan_out(edge));
  note_placed(position);
  if (!is_closing) {
    std::optional<Tables> source;
    if (edge.pattern.hops_min > 0) source = far_ends(edge.tables, direction, context_.schema);
    bind_node(end, source, tests_labels);
    place_conditions(end);
  }
  place_conditions(edge.pattern.slot);
}

// The ends of an edge that is already known are read from it.
void PartialPlan::place_defined_edge(std::size_t position) {
  const algebra::EdgePattern& edge = pattern_.edges[position].pattern;
  Expression has_type{.kind = Kind::any_of};
  for (const std::string& type : edge.types)
    has_type.operands.push_back(algebra::has_labels(edge.slot, {type}));
  filter(edge.types.empty() ? algebra::has_labels(edge.slot, {}) : std::move(has_type), 1);
  filter_shared_edges(position);
  note_placed(position);
  const auto bind = [&](Slot slot, Expression nodes) {
    if (scope_.has(slot)) {
      return filter(algebra::binary(Kind::in_list, slot_value(slot), std::move(nodes)), 1);
    }
    emit({algebra::Unwind{{slot, std::move(nodes)}}}, 1);
    bind_node(slot, std::nullopt);
    place_conditions(slot);
  };
  const auto only = [](const Expression& node) { return algebra::unary(Kind::list, node); };
  Expression near = algebra::unary(Kind::source, slot_value(edge.slot));
  Expression far = algebra::unary(Kind::target, slot_value(edge.slot));
  if (edge.direction == Direction::incoming) std::swap(near, far);
  if (edge.direction != Direction::both) {
    bind(edge.from, only(near));
    bind(edge.to, only(far));
    return;
  }
  bind(edge.from, choice(algebra::compare(Comparison::equal, near, far), only(near),
                         algebra::binary(Kind::list, near, far)));
  bind(edge.to,
       only(choice(algebra::compare(Comparison::equal, slot_value(edge.from), near), far, near)));
}

}  // namespace braid::optimizer
