// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/pending_match.h"

#include <algorithm>
#include <utility>

#include "query/lang/cypher/pattern_functions.h"

namespace braid::cypher {
namespace {

/// The slot that is the only argument of a call of this library function.
std::optional<Slot> argument_of(const Expression& call, std::string_view function) {
  if (call.kind != Expression::Kind::call || call.function != functions::find(function)->scalar ||
      call.operands[0].kind != Expression::Kind::slot) {
    return std::nullopt;
  }
  return call.operands[0].slot;
}

bool is_shortest_search(const algebra::EdgePattern& edge) {
  return edge.traversal == algebra::Traversal::shortest ||
         edge.traversal == algebra::Traversal::all_shortest;
}

void rename_slots(Expression& value, const std::map<Slot, Slot>& names) {
  if (value.kind == Expression::Kind::slot || value.kind == Expression::Kind::let) {
    if (const auto found = names.find(value.slot); found != names.end()) value.slot = found->second;
  }
  for (Expression& operand : value.operands) rename_slots(operand, names);
}

}  // namespace

Expression for_each_element(Expression list, Slot element, Expression condition) {
  Expression out =
      algebra::binary(Expression::Kind::for_all, std::move(list), std::move(condition));
  out.slot = element;
  out.span = out.operands[1].span;
  return out;
}

Expression path_value(const algebra::EdgePattern& edge) {
  return path_value(PathSlots{{edge.from}, {edge.slot}, {}});
}

algebra::SlotSet PendingMatch::own_slots(const Expression& value) const {
  const algebra::SlotSet all = algebra::slots_of(value);
  return {all.lower_bound(first), all.lower_bound(end)};
}

algebra::PathPattern& PendingMatch::path_of(algebra::EdgePattern& edge) {
  if (edge.path) return *edge.path;
  algebra::PathSegment segment{{{edge.direction, edge.types}}, {edge.from, edge.slot, edge.to}};
  if (edge.traversal != algebra::Traversal::edge) {
    for (Slot& slot : segment.slots) slot = statement_.add_slot();
  }
  edge.path = {.segments = {std::move(segment)}, .has_cycles = !is_shortest_search(edge)};
  return *edge.path;
}

bool PendingMatch::can_precede_search(const Expression& condition) const {
  algebra::SlotSet rest = own_slots(condition);
  if (selector == Selector::pending) {
    rest.erase(paths.front().nodes.front());
    rest.erase(paths.front().nodes.back());
    return rest.empty();
  }
  for (const algebra::EdgePattern& edge : match.edges) {
    if (edge.traversal == algebra::Traversal::edge) rest.erase(edge.slot);
  }
  for (const algebra::NodePattern& node : match.nodes) rest.erase(node.slot);
  return rest.empty();
}

Expression PendingMatch::without_derived(Expression value) const {
  algebra::SlotSet used = algebra::slots_of(value);
  for (auto each = derived.rbegin(); each != derived.rend(); ++each) {
    if (!used.contains(each->slot)) continue;
    algebra::add_slots(each->value, used);
    value = let(each->slot, each->value, std::move(value));
  }
  return value;
}

bool PendingMatch::is_length_of(const Expression& value, const algebra::EdgePattern& edge) const {
  std::optional<Slot> slot = argument_of(value, "length");
  if (!slot) slot = argument_of(value, "size");
  return slot && (slot == edge.slot || std::ranges::any_of(paths, [&](const PathSlots& each) {
                    return each.path == slot && each.edges == algebra::Slots{edge.slot};
                  }));
}

bool PendingMatch::is_length_bound(const Expression& condition,
                                   const algebra::EdgePattern& edge) const {
  using enum datum::Comparison;
  if (condition.kind == Expression::Kind::negation) {
    const Expression& test = condition.operands[0];
    return test.kind == Expression::Kind::is_null &&
           test.operands[0].kind == Expression::Kind::slot;
  }
  if (condition.kind != Expression::Kind::compare || condition.comparison <= not_equal)
    return false;
  const std::size_t smaller =
      condition.comparison == less || condition.comparison == less_equal ? 0 : 1;
  return is_length_of(condition.operands[smaller], edge) &&
         !algebra::slots_of(without_derived(condition.operands[1 - smaller])).contains(edge.slot);
}

bool PendingMatch::add_quantifier(const Expression& condition) {
  using Kind = Expression::Kind;
  const bool is_not_any =
      condition.kind == Kind::negation && condition.operands[0].kind == Kind::for_any;
  if (!is_not_any && condition.kind != Kind::for_all && condition.kind != Kind::for_none)
    return false;
  const Expression& quantifier = is_not_any ? condition.operands[0] : condition;
  algebra::Binding test{quantifier.slot, quantifier.operands[1]};
  if (quantifier.kind != Kind::for_all)
    test.value = algebra::unary(Kind::negation, std::move(test.value));
  if (!can_precede_search(test.value)) return false;
  // A search would also validate the elements that end up on no path.
  if (selector == Selector::none && algebra::is_volatile(test.value) &&
      std::ranges::none_of(match.edges, is_shortest_search))
    return false;
  const Expression& list = quantifier.operands[0];
  // An element that ends up on no match must not fail the statement.
  std::optional<Expression> recheck;
  if (selector == Selector::none && algebra::can_fail_on_a_row(test.value) &&
      !algebra::is_volatile(test.value)) {
    recheck = for_each_element(list, test.slot, test.value);
    test.value = algebra::unary(Kind::tentative, std::move(test.value));
  }
  const auto group = list.kind == Kind::slot ? groups.find(list.slot) : groups.end();
  if (group != groups.end()) {
    algebra::PathSegment& segment = match.edges[group->second.edge].path->segments.front();
    segment.conditions.push_back(let(test.slot,
                                     algebra::slot_value(segment.slots[group->second.position]),
                                     std::move(test.value)));
  } else if (!add_step_condition(list, test)) {
    return false;
  }
  if (recheck) rechecks_.push_back(*std::move(recheck));
  return true;
}

// A search is much faster if nothing reads its paths. So where no other condition does, the check
// finds the paths between the nodes of each match anew.
void PendingMatch::add_rechecks() {
  using Kind = Expression::Kind;
  Expression all{.kind = Kind::all_of, .operands = std::move(rechecks_)};
  algebra::SlotSet used;
  for (const Expression& condition : match.conditions) algebra::add_slots(condition, used);
  const auto lists_paths = [&](const algebra::EdgePattern& edge) {
    return edge.path || is_shortest_search(edge) || edge.slot < first ||
           (edge.traversal != algebra::Traversal::edge && used.contains(edge.slot));
  };
  if (!later_conditions_.empty() || std::ranges::any_of(match.edges, lists_paths))
    return later_conditions_.push_back(algebra::unary(Kind::recheck, std::move(all)));
  algebra::Match again = match;
  again.conditions.clear();
  std::map<Slot, Slot> names;
  for (const algebra::Binding& each : derived) names[each.slot] = statement_.add_slot();
  for (algebra::EdgePattern& edge : again.edges) {
    if (edge.traversal != algebra::Traversal::edge)
      edge.slot = names.emplace(edge.slot, statement_.add_slot()).first->second;
  }
  again.conditions.push_back(algebra::unary(Kind::negation, without_derived(std::move(all))));
  rename_slots(again.conditions.back(), names);
  Relation failing;
  emit(failing, std::move(again));
  Expression exists{.kind = Kind::exists,
                    .relation = std::make_shared<const Relation>(std::move(failing))};
  match.conditions.push_back(
      algebra::unary(Kind::recheck, algebra::unary(Kind::negation, std::move(exists))));
}

bool PendingMatch::add_step_condition(const Expression& list, const algebra::Binding& test) {
  const bool is_on_nodes = argument_of(list, "nodes").has_value();
  const std::optional<Slot> path = argument_of(list, is_on_nodes ? "nodes" : "relationships");
  PathSlots slots;
  if (list.kind == Expression::Kind::slot) slots.edges = {list.slot};
  for (const PathSlots& each : paths) {
    if (path && each.path == path) slots = each;
  }
  // A search also tests elements that end up on no path.
  if (selector == Selector::none && slots.edges.size() > 1 &&
      (algebra::can_fail(test.value) || algebra::is_volatile(test.value)))
    return false;
  const bool has_needs = !own_slots(test.value).empty();
  std::vector<algebra::EdgePattern*> searches;
  for (algebra::EdgePattern& edge : match.edges) {
    if (edge.traversal == algebra::Traversal::edge || std::erase(slots.edges, edge.slot) == 0)
      continue;
    // Plain trails are filtered afterwards, so that their search can start at either end.
    const bool is_plain = selector == Selector::none && !edge.path && !is_shortest_search(edge);
    if (edge.slot < first || (has_needs && is_plain)) return false;
    searches.push_back(&edge);
    std::erase_if(slots.nodes, [&](Slot node) { return node == edge.from || node == edge.to; });
  }
  if (searches.empty()) return false;
  for (algebra::EdgePattern* edge : searches) {
    (is_on_nodes ? edge->each_node : edge->each_edge).push_back(test);
    if (has_needs) path_of(*edge);
  }
  for (const Slot single : is_on_nodes ? slots.nodes : slots.edges)
    match.conditions.push_back(let(test.slot, algebra::slot_value(single), test.value));
  return true;
}

bool PendingMatch::add_hop_bounds(const Expression& condition) {
  using enum datum::Comparison;
  if (condition.kind != Expression::Kind::compare || condition.comparison == not_equal)
    return false;
  const bool is_swapped = condition.operands[0].kind == Expression::Kind::literal;
  const datum::Datum& number = condition.operands[is_swapped ? 0 : 1].value;
  const datum::Comparison comparison = condition.comparison;
  const bool is_upper = (comparison == less || comparison == less_equal) != is_swapped;
  const std::uint32_t gap = comparison == less || comparison == greater ? 1 : 0;
  if (!number.is(datum::Type::integer) || number.bits() < (is_upper ? gap : 0) ||
      number.bits() > INT32_MAX)
    return false;
  const auto hops = static_cast<std::uint32_t>(number.bits());
  for (algebra::EdgePattern& edge : match.edges) {
    if (edge.traversal == algebra::Traversal::edge || edge.slot < first ||
        !is_length_of(condition.operands[is_swapped ? 1 : 0], edge)) {
      continue;
    }
    if (is_upper || comparison == equal) edge.hops_max = std::min(edge.hops_max, hops - gap);
    if (!is_upper || comparison == equal) edge.hops_min = std::max(edge.hops_min, hops + gap);
    if (is_shortest_search(edge) && edge.hops_min > 1) path_of(edge);
    return true;
  }
  return false;
}

// A condition in the WHERE of shortestPath() asks for the shortest path that satisfies it. One that
// reads several such paths restricts the last.
bool PendingMatch::add_to_shortest_path(const Expression& condition) {
  if (std::ranges::none_of(match.edges, is_shortest_search)) return false;
  Expression direct = without_derived(condition);
  const algebra::SlotSet used = algebra::slots_of(direct);
  for (auto edge = match.edges.rbegin(); edge != match.edges.rend(); ++edge) {
    if (!is_shortest_search(*edge) || !used.contains(edge->slot)) continue;
    const bool is_bound = is_length_bound(condition, *edge);
    algebra::PathPattern& path = path_of(*edge);
    (is_bound ? path.bounds : path.conditions).push_back(std::move(direct));
    return !is_bound;
  }
  return false;
}

void PendingMatch::add_condition(Expression condition) {
  if (condition.kind == Expression::Kind::all_of) {
    for (Expression& operand : condition.operands) add_condition(std::move(operand));
    return;
  }
  if (selector != Selector::applied &&
      (add_quantifier(condition) || add_hop_bounds(condition) || add_to_shortest_path(condition))) {
    return;
  }
  const algebra::SlotSet used = derived.empty() ? algebra::SlotSet() : algebra::slots_of(condition);
  const auto is_used = [&](const algebra::Binding& each) { return used.contains(each.slot); };
  (std::ranges::any_of(derived, is_used) ? later_conditions_ : match.conditions)
      .push_back(std::move(condition));
}

void PendingMatch::add_repeated_condition(algebra::EdgePattern& edge, Expression condition) {
  algebra::PathSegment& segment = edge.path->segments.front();
  const algebra::Slots& slots = segment.slots;
  const algebra::SlotSet used = algebra::slots_of(condition);
  if (can_precede_search(condition)) {
    const bool may_be_guarded = !segment.conditions.empty();
    if (segment.steps.size() > 1 || used.contains(slots[0]) || used.contains(slots[2]) ||
        may_be_guarded)
      return segment.conditions.push_back(std::move(condition));
    return edge.each_edge.push_back({slots[1], std::move(condition)});
  }
  const Slot repetition = statement_.add_slot();
  for (std::size_t position = 0; position < slots.size(); ++position) {
    if (!used.contains(slots[position])) continue;
    condition = let(slots[position], element_at(algebra::slot_value(repetition), position),
                    std::move(condition));
  }
  add_condition(for_each_element(repetitions_of(path_value(edge), segment.steps.size()), repetition,
                                 std::move(condition)));
}

void PendingMatch::prune_prefixes(const Expression& list, const Expression& condition) {
  std::optional<Slot> source = argument_of(list, "relationships");
  if (!source) source = argument_of(list, "nodes");
  if (list.kind == Expression::Kind::slot) source = list.slot;
  if (!source || selector != Selector::none || algebra::is_volatile(condition)) return;
  Expression direct = without_derived(condition);
  for (algebra::EdgePattern& edge : match.edges) {
    algebra::SlotSet rest = own_slots(direct);
    if (edge.traversal != algebra::Traversal::trails || rest.erase(edge.slot) == 0) continue;
    rest.erase(*source);
    rest.erase(edge.from);
    if (rest.empty()) return path_of(edge).bounds.push_back(std::move(direct));
  }
}

Relation PendingMatch::finish() {
  for (algebra::EdgePattern& edge : match.edges) {
    if (edge.path) finish_path(edge);
  }
  if (!rechecks_.empty()) add_rechecks();
  Relation out;
  emit(out, std::move(match));
  // One operator each, so that the optimizer can remove those that nothing reads.
  for (algebra::Binding& each : derived) emit(out, algebra::Project{{std::move(each)}});
  if (!later_conditions_.empty()) emit(out, algebra::Filter{std::move(later_conditions_)});
  return out;
}

}  // namespace braid::cypher
