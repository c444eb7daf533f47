// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <utility>

#include "query/lang/cypher/match_lowerer.h"
#include "query/lang/cypher/pattern_functions.h"

namespace braid::cypher {
namespace {

/// Positions count nodes and edges.
const ElementSyntax& element_of_path(const PathSyntax& path, std::size_t position) {
  if (position % 2 == 0) return path.nodes[position / 2];
  return path.edges[position / 2];
}

StaticType type_in_path(const PathSyntax& path, std::size_t position) {
  return {position % 2 == 0 ? kNode : kEdge, kAnyType, element_of_path(path, position).labels};
}

Expression equal_slots(Slot left, Slot right) {
  return algebra::compare(datum::Comparison::equal, algebra::slot_value(left),
                          algebra::slot_value(right));
}

/// A search copies its conditions and wraps them in definitions. In nested subqueries that
/// multiplies, so the parser's limits do not bound the result.
struct LoweredSize {
  static constexpr std::size_t kDepthMax = 2 * kExpressionDepthMax;
  static constexpr std::size_t kSubqueriesMax = 8192;
  std::size_t subqueries = 0;

  bool fits(const Expression& value, std::size_t depth) {
    if (depth > kDepthMax) return false;
    if (value.relation && (++subqueries > kSubqueriesMax || !fits(*value.relation, depth)))
      return false;
    return std::ranges::all_of(value.operands,
                               [&](const Expression& each) { return fits(each, depth + 1); });
  }

  bool fits(const Relation& relation, std::size_t depth) {
    const auto does_fit = [&](const auto* part) { return this->fits(*part, depth + 1); };
    return std::ranges::all_of(relation, [&](const algebra::Operator& op) {
      if (const auto* dynamic = algebra::as<algebra::DynamicMatch>(op))
        return does_fit(&dynamic->incomplete);
      const auto parts = algebra::parts_of(op);
      return std::ranges::all_of(parts.expressions, does_fit) &&
             std::ranges::all_of(parts.relations, does_fit);
    });
  }
};

Status check_path_options(const Clause& clause, const PathSyntax& path) {
  if (path.is_selective() && clause.paths.size() > 1 && !clause.repeats_elements) {
    return semantic_error("InvalidRelationshipPattern",
                          "a path with a selector must be the only path of its MATCH; put the "
                          "others in a MATCH of their own",
                          path.span);
  }
  for (const EdgeSyntax& edge : path.edges) {
    if (edge.traversal > algebra::Traversal::trails &&
        (clause.repeats_elements || path.has_prefix)) {
      return semantic_error("InvalidRelationshipPattern",
                            "shortestPath() cannot be combined with a selector, a path mode or "
                            "REPEATABLE ELEMENTS; use ANY SHORTEST or ALL SHORTEST",
                            path.span);
    }
    if (clause.repeats_elements && path.mode == algebra::PathMode::walk &&
        edge.hops_max == algebra::kUnboundedHops) {
      return semantic_error("InvalidRelationshipPattern",
                            "with REPEATABLE ELEMENTS this pattern can have infinitely many "
                            "matches; give it an upper bound, as in {1,10}",
                            edge.span);
    }
  }
  return Unit{};
}

}  // namespace

std::vector<PathSlots> Lowerer::lower_match(const Clause& clause, Scope& scope, Relation& out) {
  has_match_ = true;
  for (const PathSyntax& path : clause.paths) check(check_path_options(clause, path));
  const std::span<const PathSyntax> paths = clause.paths;
  const std::size_t together =
      std::ranges::any_of(paths, &PathSyntax::is_selective) ? 1 : paths.size();
  std::vector<PathSlots> all;
  for (std::size_t at = 0; at < paths.size(); at += together) {
    MatchLowerer match(*this, clause, paths.subspan(at, together), scope);
    std::vector<PathSlots> slots = match.bind();
    all.insert(all.end(), slots.begin(), slots.end());
    match.lower(std::move(slots), out);
  }
  return all;
}

Slot Lowerer::bind_element(const ElementSyntax& element, const StaticType& type, Scope& scope) {
  const Variable* bound = find_variable(element.variable, scope, element.span);
  if (bound == nullptr) return declare(element.variable, type, scope);
  if ((bound->type.types & type.types) == 0) {
    fail("VariableTypeConflict",
         "the variable " + cited(element.variable) + " has the type " +
             describe(bound->type.types) + ", but is used as a " + describe(type.types),
         element.span);
  }
  return reads_.emplace_back(bound->slot);
}

void Lowerer::bind_path(const PathSyntax& path, PathSlots& slots, Scope& scope) {
  if (path.variable.empty()) return;
  require_new(path.variable, scope, path.span);
  slots.path = declare(path.variable, {kPath}, scope);
}

Slot MatchLowerer::bind_element(const ElementSyntax& element, const StaticType& type, bool is_new) {
  const Slot next = lowerer_.next_slot();
  const Slot slot = lowerer_.bind_element(element, type, scope_);
  if (slot == next || !is_new) return slot;
  equalities_.push_back(equal_slots(next, slot));
  return lowerer_.statement_.add_slot(element.variable);
}

Slot MatchLowerer::bind_edge(const EdgeSyntax& edge, bool is_selected) {
  const Variable* const known = lowerer_.find_variable(edge.variable, scope_, edge.span);
  const bool is_repeated = known != nullptr && edge_slots_.contains(known->slot);
  const StaticType type{kEdge, kAnyType, edge.labels};
  const Slot slot =
      bind_element(edge, edge.traversal == algebra::Traversal::edge ? type : type.list(),
                   is_selected || is_repeated);
  edge_slots_.insert(known != nullptr ? known->slot : slot);
  if (is_repeated && !clause_.repeats_elements) {
    lowerer_.fail("RelationshipUniquenessViolation",
                  "the relationship " + cited(edge.variable) + " cannot occur twice in one pattern",
                  edge.span);
  }
  return slot;
}

Slot MatchLowerer::bind_group(const PathSyntax& group) {
  std::optional<Slot> edges;
  std::map<std::string_view, std::size_t> positions;
  for (std::size_t position = 0; position <= 2 * group.edges.size(); ++position) {
    const ElementSyntax& element = element_of_path(group, position);
    if (element.variable.empty()) continue;
    const std::size_t first = positions.try_emplace(element.variable, position).first->second;
    if (first != position && first % 2 == position % 2) continue;
    lowerer_.require_new(element.variable, scope_, element.span);
    const Slot slot =
        lowerer_.declare(element.variable, type_in_path(group, position).list(), scope_);
    edge_slots_.insert(slot);
    if (group.edges.size() == 1 && position == 1) {
      edges = slot;
    } else {
      pending_.groups[slot] = {edge_count_, position};
    }
  }
  return edges ? *edges : lowerer_.statement_.add_slot();
}

std::vector<PathSlots> MatchLowerer::bind() {
  std::vector<PathSlots> out;
  for (const PathSyntax& path : paths_) {
    PathSlots& slots = out.emplace_back();
    // The search of a selector defines all slots between its ends, so the ends are bound first.
    const std::size_t count = path.nodes.size();
    slots.nodes.resize(count);
    for (std::size_t turn = 0; turn < count; ++turn) {
      const std::size_t at = !path.is_selective() || turn == 0 ? turn : count - turn;
      slots.nodes[at] =
          bind_element(path.nodes[at], type_in_path(path, 2 * at), path.is_selective() && turn > 1);
    }
    for (const EdgeSyntax& edge : path.edges) {
      slots.edges.push_back(edge.group ? bind_group(*edge.group)
                                       : bind_edge(edge, path.is_selective()));
      ++edge_count_;
    }
    lowerer_.bind_path(path, slots, scope_);
    for (const PathSyntax::Part& part : path.parts) {
      const auto nodes = std::span(slots.nodes).subspan(part.first_node, part.edges + 1);
      const auto edges = std::span(slots.edges).subspan(part.first_node, part.edges);
      lowerer_.require_new(part.variable, scope_, part.span);
      subpaths_.push_back({{nodes.begin(), nodes.end()},
                           {edges.begin(), edges.end()},
                           lowerer_.declare(part.variable, {kPath}, scope_)});
    }
  }
  return out;
}

algebra::PathMode MatchLowerer::mode_of(const PathSyntax& path) const {
  return clause_.repeats_elements ? path.mode : std::max(path.mode, algebra::PathMode::trail);
}

void MatchLowerer::add_shape(const PathSyntax& path, const PathSlots& slots) {
  const auto types_of = [this](const EdgeSyntax& edge) {
    return lowerer_.plain_labels(edge.labels, Term::Kind::any_of, kEdge);
  };
  for (const Slot node : slots.nodes) pending_.match.nodes.push_back({node});
  const algebra::PathMode mode = mode_of(path);
  for (std::size_t index = 0; index < slots.edges.size(); ++index) {
    const EdgeSyntax& edge = path.edges[index];
    algebra::EdgePattern pattern{slots.edges[index], slots.nodes[index], slots.nodes[index + 1],
                                 edge.direction,     types_of(edge),     edge.traversal,
                                 edge.hops_min,      edge.hops_max};
    if (edge.group) {
      algebra::PathSegment segment{{}, {}, {}, edge.hops_min, edge.hops_max};
      for (const EdgeSyntax& step : edge.group->edges)
        segment.steps.push_back({step.direction, types_of(step)});
      for (std::size_t position = 0; position <= 2 * segment.steps.size(); ++position)
        segment.slots.push_back(
            lowerer_.statement_.add_slot(element_of_path(*edge.group, position).variable));
      pattern.path = {.segments = {std::move(segment)}};
      summarize_segments(pattern);
    }
    if (edge.traversal == algebra::Traversal::trails && mode != algebra::PathMode::trail)
      pending_.path_of(pattern).mode = mode;
    pending_.match.edges.push_back(std::move(pattern));
  }
  const bool is_implied =
      mode <= (clause_.repeats_elements ? algebra::PathMode::walk : algebra::PathMode::trail);
  const bool is_one_search =
      path.edges.size() == 1 && path.edges[0].traversal == algebra::Traversal::trails;
  if (!is_implied && !is_one_search && !path.is_selective())
    pending_.match.conditions.push_back(obeys_mode(path_value(slots), mode));
}

void MatchLowerer::lower(std::vector<PathSlots> slots, Relation& out) {
  std::size_t nodes = 0;
  for (const PathSyntax& path : paths_) {
    nodes += path.nodes.size() + path.parts.size();
    for (const EdgeSyntax& edge : path.edges) nodes += edge.group ? edge.group->nodes.size() : 0;
  }
  if (nodes > kPatternNodesMax)
    lowerer_.check(limit_error(kPatternNodesMax, "nodes in one pattern", clause_.span));
  if (lowerer_.error_) return;
  pending_.end = lowerer_.next_slot();
  pending_.match.has_distinct_edges = !clause_.repeats_elements;
  if (paths_.front().is_selective()) pending_.selector = PendingMatch::Selector::pending;
  for (std::size_t number = 0; number < paths_.size(); ++number)
    add_shape(paths_[number], slots[number]);
  pending_.paths = std::move(slots);
  pending_.paths.insert(pending_.paths.end(), subpaths_.begin(), subpaths_.end());
  for (const auto& [slot, group] : pending_.groups) {
    const algebra::EdgePattern& edge = pending_.match.edges[group.edge];
    const std::size_t steps = edge.path->segments.front().steps.size();
    pending_.derived.push_back({slot, group_variable(path_value(edge), steps, group.position)});
  }
  for (const PathSlots& each : pending_.paths) {
    if (each.path) pending_.derived.push_back({*each.path, path_value(each)});
  }
  for (Expression& equality : equalities_) add_condition(std::move(equality));
  std::size_t node_index = 0;
  std::size_t edge_index = 0;
  for (const PathSyntax& path : paths_) {
    for (const ElementSyntax& node : path.nodes) {
      const bool is_end = &node == &path.nodes.front() || &node == &path.nodes.back();
      add_node_conditions(node, node_index++, is_end || !path.is_selective());
    }
    for (const EdgeSyntax& edge : path.edges) add_edge_conditions(edge, edge_index++);
    for (const Term* condition : path.conditions) add_where(condition);
    if (path.is_selective()) apply_selector(path);
  }
  if (&paths_.back() == &clause_.paths.back()) {
    for (const Hint& hint : clause_.hints) {
      const Typed hinted =
          lowerer_.lower_as(*hint.variable, kNode | kEdge | kList, "a hint", scope_);
      if (hint.is_start) pending_.match.starts.push_back(hinted.value.slot);
    }
    add_where(clause_.where);
  }
  const bool has_search = std::ranges::any_of(pending_.match.edges, [](const auto& edge) {
    return edge.traversal != algebra::Traversal::edge;
  });
  Relation steps = pending_.finish();
  if (has_search && !LoweredSize().fits(steps, 0)) {
    return lowerer_.check(Error(ErrorCode::resource_limit,
                                "the conditions on this path use too many variables or subqueries; "
                                "move some to a following WITH")
                              .with("resource", "query_operations")
                              .at(clause_.span));
  }
  emit_match(std::move(steps.front()), out);
  for (algebra::Operator& op : std::span(steps).subspan(1)) out.push_back(std::move(op));
}

void MatchLowerer::apply_selector(const PathSyntax& path) {
  std::optional<Expression> count;
  if (path.count != nullptr && path.count->kind == Term::Kind::parameter) {
    count = selector_count(lowerer_.lower(*path.count, Scope{}).value);
  } else if (path.count != nullptr && path.count->value.bits() != 1) {
    count = algebra::literal(path.count->value);
  }
  pending_.apply_selector(path.selector, std::move(count), mode_of(path));
}

void MatchLowerer::add_condition(Expression condition) {
  if (!lowerer_.error_) pending_.add_condition(std::move(condition));
}

void MatchLowerer::add_where(const Term* where) {
  const auto is_own = [this](Slot slot) { return slot >= pending_.first && slot < pending_.end; };
  for (const Term* conjunct : flatten(where, Term::Kind::all_of)) {
    if (conjunct->kind != Term::Kind::label_test ||
        conjunct->operands[0]->kind != Term::Kind::variable)
      continue;
    const auto tested = scope_.variables.find(conjunct->operands[0]->name);
    if (tested != scope_.variables.end() && is_own(tested->second.slot))
      tested->second.type.inferred.labels = conjunct->operands[1];
  }
  for (const Term* conjunct : flatten(where, Term::Kind::all_of)) {
    const std::size_t first_read = lowerer_.reads_.size();
    Expression condition = lowerer_.lower_condition(*conjunct, scope_);
    if (conjunct->kind == Term::Kind::reduce && conjunct->name == "allreduce" &&
        conjunct->operands[0]->depth <= 2 &&
        std::ranges::count_if(std::span(lowerer_.reads_).subspan(first_read), is_own) == 1) {
      const Expression list = lowerer_.lower(*conjunct->operands[0], scope_).value;
      if (!pending_.own_slots(list).empty()) pending_.prune_prefixes(list, condition);
    }
    add_condition(std::move(condition));
  }
}

void MatchLowerer::add_node_conditions(const ElementSyntax& node, std::size_t index,
                                       bool is_planned) {
  const Variable variable{pending_.match.nodes[index].slot, {kNode, kAnyType, node.labels}};
  ElementSyntax rest = node;
  if (add_dynamic_properties(node, variable, add_node_labels(node.labels, index, is_planned)))
    rest.properties = nullptr;
  lower_filters(rest, variable, scope_,
                [this](Expression test) { add_condition(std::move(test)); });
}

void MatchLowerer::add_edge_conditions(const EdgeSyntax& edge, std::size_t index) {
  algebra::EdgePattern& pattern = pending_.match.edges[index];
  if (edge.group) return add_group_conditions(*edge.group, pattern);
  const bool has_type_test = edge.labels != nullptr && pattern.types.empty();
  if (!has_type_test && edge.properties == nullptr && edge.where == nullptr) return;
  // Inside a variable-length pattern, the variable stands for each single relationship.
  const bool is_list = edge.traversal != algebra::Traversal::edge;
  Scope inner{&scope_};
  Variable variable{pattern.slot, {kEdge, kAnyType, edge.labels}};
  if (is_list) variable.slot = lowerer_.declare(edge.variable, variable.type, inner);
  const ConditionSink sink = [&](Expression test) {
    if (is_list)
      test = for_each_element(algebra::slot_value(pattern.slot), variable.slot, std::move(test));
    add_condition(std::move(test));
  };
  const bool is_dynamic = has_type_test && add_edge_types(*edge.labels, index, variable.slot, sink);
  ElementSyntax rest = static_cast<const ElementSyntax&>(edge);
  if (!is_list && add_dynamic_properties(edge, variable, is_dynamic)) rest.properties = nullptr;
  lower_filters(rest, variable, inner, sink);
}

void MatchLowerer::add_group_conditions(const PathSyntax& group, algebra::EdgePattern& pattern) {
  const algebra::PathSegment& segment = pattern.path->segments.front();
  const ConditionSink sink = [&](Expression test) {
    if (!lowerer_.error_) pending_.add_repeated_condition(pattern, std::move(test));
  };
  Scope inner{&scope_};
  for (std::size_t position = 0; position < segment.slots.size(); ++position) {
    const std::string& name = element_of_path(group, position).variable;
    const Slot slot = segment.slots[position];
    if (name.empty()) continue;
    const auto [known, is_new] =
        inner.variables.try_emplace(name, Variable{slot, type_in_path(group, position)});
    if (!is_new) sink(equal_slots(slot, known->second.slot));
  }
  for (std::size_t position = 0; position < segment.slots.size(); ++position) {
    const ElementSyntax& element = element_of_path(group, position);
    const Variable variable{segment.slots[position], type_in_path(group, position)};
    if (element.labels != nullptr &&
        (position % 2 == 0 || segment.steps[position / 2].types.empty()))
      sink(lowerer_.label_condition(*element.labels, variable.slot, variable.type.types, inner));
    lower_filters(element, variable, inner, sink);
  }
  for (const Term* condition : group.conditions) {
    for (const Term* conjunct : flatten(condition, Term::Kind::all_of))
      sink(lowerer_.lower_condition(*conjunct, inner));
  }
}

void MatchLowerer::lower_filters(const ElementSyntax& element, const Variable& variable,
                                 const Scope& scope, const ConditionSink& sink) {
  const Term* const map = element.properties;
  if (map != nullptr && map->kind != Term::Kind::map) {
    lowerer_.fail("InvalidParameterUse",
                  "MATCH and MERGE cannot take all properties from a parameter; list them, as in "
                  "{name: $map.name}",
                  map->span);
  }
  const std::optional<MergedElement> merged = merged_element(element, variable);
  for (std::size_t index = 0; map != nullptr && index < map->names.size() && !lowerer_.error_;
       ++index) {
    const std::string& name = map->names[index];
    const Term& value = *map->operands[index];
    lowerer_.check(check_property(lowerer_.schema_, variable.type, name, map->span));
    Typed wanted = lowerer_.lower(value, scope);
    if (merged && (wanted.type.known() & (kString | kList)) != 0 &&
        may_have_column(lowerer_.schema_, *merged, name))
      wanted = {in_column_types(std::move(wanted.value), lowerer_.schema_, *merged, name)};
    sink(lowerer_.comparisons_.has_property(variable, name, std::move(wanted), value.span,
                                            clause_.kind == Clause::Kind::merge));
  }
  for (const Term* conjunct : flatten(element.where, Term::Kind::all_of))
    sink(lowerer_.lower_condition(*conjunct, scope));
}

}  // namespace braid::cypher
