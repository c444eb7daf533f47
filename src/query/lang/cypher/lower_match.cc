// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <set>
#include <utility>

#include "query/lang/cypher/lowerer.h"
#include "query/plan/analysis.h"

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

/// The slot of the named path that consists of this edge pattern alone.
std::optional<Slot> path_of(const algebra::EdgePattern& edge, const PendingMatch& pending) {
  for (const PathSlots& slots : pending.paths) {
    if (slots.edges.size() == 1 && slots.edges[0] == edge.slot) return slots.path;
  }
  return std::nullopt;
}

/// Makes a test of each element of `list` part of the Match. False if the pattern has no such list.
bool add_step_condition(const Expression& list, const algebra::Binding& test,
                        PendingMatch& pending) {
  const bool is_on_nodes = argument_of(list, "nodes").has_value();
  const std::optional<Slot> path = argument_of(list, is_on_nodes ? "nodes" : "relationships");
  PathSlots slots;
  if (list.kind == Expression::Kind::slot) slots.edges = {list.slot};
  for (const PathSlots& each : pending.paths) {
    if (path && each.path == path) slots = each;
  }
  // A search also tests elements that end up on no path.
  if (slots.edges.size() > 1 && (algebra::can_fail(test.value) || algebra::is_volatile(test.value)))
    return false;
  std::vector<algebra::EdgePattern*> searches;
  for (algebra::EdgePattern& edge : pending.match.edges) {
    if (edge.traversal == algebra::Traversal::edge || std::erase(slots.edges, edge.slot) == 0)
      continue;
    if (edge.slot < pending.first) return false;
    searches.push_back(&edge);
    std::erase_if(slots.nodes, [&](Slot node) { return node == edge.from || node == edge.to; });
  }
  if (searches.empty()) return false;
  for (algebra::EdgePattern* edge : searches)
    (is_on_nodes ? edge->each_node : edge->each_edge).push_back(test);
  for (const Slot single : is_on_nodes ? slots.nodes : slots.edges) {
    pending.match.conditions.push_back(
        algebra::binary(Expression::Kind::let, algebra::slot_value(single), test.value));
    pending.match.conditions.back().slot = test.slot;
  }
  return true;
}

/// Turns a comparison of a trail's length with a number into its hops. False for other conditions.
bool add_hop_bounds(const Expression& condition, PendingMatch& pending) {
  using enum datum::Comparison;
  const datum::Comparison comparison = condition.comparison;
  if (condition.kind != Expression::Kind::compare || comparison == not_equal) return false;
  const Expression& length = condition.operands[0];
  const datum::Datum& number = condition.operands[1].value;
  if (!number.is(datum::Type::integer) || number.bits() < 1 || number.bits() > INT32_MAX)
    return false;
  const auto hops = static_cast<std::uint32_t>(number.bits());
  for (algebra::EdgePattern& edge : pending.match.edges) {
    if (edge.traversal != algebra::Traversal::trails || edge.slot < pending.first) continue;
    if (argument_of(length, "size") != edge.slot &&
        argument_of(length, "length") != path_of(edge, pending).value_or(edge.slot)) {
      continue;
    }
    if (comparison != greater && comparison != greater_equal)
      edge.hops_max = std::min(edge.hops_max, comparison == less ? hops - 1 : hops);
    if (comparison != less && comparison != less_equal)
      edge.hops_min = std::max(edge.hops_min, comparison == greater ? hops + 1 : hops);
    return true;
  }
  return false;
}

/// Whether a condition that reads the path once, and fails for a shortest path, fails for every
/// longer path too.
bool is_length_bound(const Expression& condition, Slot path) {
  using enum datum::Comparison;
  if (condition.kind == Expression::Kind::negation) {
    const Expression& test = condition.operands[0];
    return test.kind == Expression::Kind::is_null &&
           test.operands[0].kind == Expression::Kind::slot;
  }
  if (condition.kind != Expression::Kind::compare || condition.comparison == equal ||
      condition.comparison == not_equal)
    return false;
  const bool is_less = condition.comparison == less || condition.comparison == less_equal;
  const Expression& smaller = condition.operands[is_less ? 0 : 1];
  return argument_of(smaller, "length") == path || argument_of(smaller, "size") == path;
}

/// A condition in the WHERE of a shortest path asks for the shortest path that satisfies it, so
/// filtering the result of the search would lose rows.
Status check_shortest_paths(const Expression& condition, std::span<const Slot> reads,
                            const PendingMatch& pending) {
  for (const algebra::EdgePattern& edge : pending.match.edges) {
    if (edge.traversal != algebra::Traversal::shortest &&
        edge.traversal != algebra::Traversal::all_shortest)
      continue;
    const Slot path = path_of(edge, pending).value_or(edge.slot);
    const auto uses =
        std::ranges::count_if(reads, [&](Slot slot) { return slot == path || slot == edge.slot; });
    if (uses == 0 ||
        (uses == 1 && (is_length_bound(condition, path) || is_length_bound(condition, edge.slot))))
      continue;
    return unsupported("this condition on a shortest path",
                       "use all() or none() over its nodes or relationships, with variables of "
                       "earlier clauses only; or filter the shortest paths in a following WITH; or "
                       "match a variable-length path and ORDER BY its length",
                       condition.span);
  }
  return Unit{};
}

Expression for_each_edge(Slot list, Slot edge, Expression condition) {
  Expression out =
      algebra::binary(Expression::Kind::for_all, algebra::slot_value(list), std::move(condition));
  out.slot = edge;
  out.span = out.operands[1].span;
  return out;
}

}  // namespace

std::vector<PathSlots> Lowerer::lower_match(const Clause& clause, Scope& scope, Relation& out) {
  has_match_ = true;
  PendingMatch pending{.first = next_slot()};
  std::set<Slot> edges;
  for (const PathSyntax& path : clause.paths) {
    PathSlots& slots = pending.paths.emplace_back();
    for (const ElementSyntax& node : path.nodes) {
      slots.nodes.push_back(bind_element(node, {kNode, kAnyType, node.labels}, scope));
    }
    for (const EdgeSyntax& edge : path.edges) {
      const StaticType type{kEdge, kAnyType, edge.labels};
      slots.edges.push_back(bind_element(
          edge, edge.traversal == algebra::Traversal::edge ? type : type.list(), scope));
      if (edges.insert(slots.edges.back()).second) continue;
      fail("RelationshipUniquenessViolation",
           "the relationship " + cited(edge.variable) + " cannot occur twice in one pattern",
           edge.span);
    }
    bind_path(path, slots, scope);
  }
  emit_match(clause, pending, scope, out);
  return std::move(pending.paths);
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

void Lowerer::emit_match(const Clause& clause, PendingMatch& pending, const Scope& scope,
                         Relation& out) {
  pending.end = next_slot();
  std::size_t nodes = 0;
  for (std::size_t number = 0; number < clause.paths.size(); ++number) {
    const PathSlots& slots = pending.paths[number];
    nodes += slots.nodes.size();
    for (std::size_t index = 0; index < slots.edges.size(); ++index) {
      const EdgeSyntax& edge = clause.paths[number].edges[index];
      pending.match.edges.push_back({slots.edges[index], slots.nodes[index], slots.nodes[index + 1],
                                     edge.direction,
                                     plain_labels(edge.labels, Term::Kind::any_of, kEdge),
                                     edge.traversal, edge.hops_min, edge.hops_max});
    }
  }
  if (nodes > kPatternNodesMax)
    return check(limit_error(kPatternNodesMax, "nodes in one pattern", clause.span));
  std::size_t edge_index = 0;
  for (std::size_t number = 0; number < clause.paths.size(); ++number) {
    const PathSyntax& path = clause.paths[number];
    for (std::size_t index = 0; index < path.nodes.size(); ++index) {
      add_node(path.nodes[index], pending.paths[number].nodes[index], scope, pending);
    }
    for (const EdgeSyntax& edge : path.edges)
      add_edge_conditions(edge, edge_index++, scope, pending);
  }
  for (const Term* conjunct : flatten(clause.where, Term::Kind::all_of)) {
    const std::size_t first_read = reads_.size();
    add_condition(lower_condition(*conjunct, scope), first_read, pending);
  }
  emit(out, std::move(pending.match));
  for (const PathSlots& slots : pending.paths) emit_path(slots, out);
  if (!pending.path_conditions.empty())
    emit(out, algebra::Filter{std::move(pending.path_conditions)});
}

void Lowerer::add_node(const ElementSyntax& node, Slot slot, const Scope& scope,
                       PendingMatch& pending) {
  pending.match.nodes.push_back({slot, plain_labels(node.labels, Term::Kind::all_of, kNode)});
  if (node.labels != nullptr && pending.match.nodes.back().labels.empty()) {
    pending.match.conditions.push_back(label_condition(*node.labels, slot, kNode));
  }
  add_filters(node, {slot, {kNode, kAnyType, node.labels}}, false, scope, pending);
}

void Lowerer::add_edge_conditions(const EdgeSyntax& edge, std::size_t index, const Scope& scope,
                                  PendingMatch& pending) {
  const algebra::EdgePattern& pattern = pending.match.edges[index];
  const bool is_list = edge.traversal != algebra::Traversal::edge;
  if (edge.labels != nullptr && pattern.types.empty()) {
    const Slot slot = is_list ? statement_.add_slot() : pattern.slot;
    Expression test = label_condition(*edge.labels, slot, kEdge);
    reads_.push_back(pattern.slot);
    add_condition(is_list ? for_each_edge(pattern.slot, slot, std::move(test)) : std::move(test),
                  reads_.size() - 1, pending);
  }
  add_filters(edge, {pattern.slot, {kEdge, kAnyType, edge.labels}}, is_list, scope, pending);
}

void Lowerer::add_filters(const ElementSyntax& element, const Variable& variable, bool is_list,
                          const Scope& scope, PendingMatch& pending) {
  // Inside a variable-length pattern, the variable stands for each single relationship.
  Scope inner{&scope};
  const auto add = [&](const Term& term, const std::string* property) {
    const Slot subject = is_list ? declare(element.variable, variable.type, inner) : variable.slot;
    const std::size_t first_read = reads_.size();
    reads_.push_back(variable.slot);
    Expression test;
    if (property == nullptr) {
      test = lower_condition(term, inner);
    } else {
      Typed actual{algebra::property(algebra::slot_value(subject), *property),
                   property_type(schema_, variable.type, *property)};
      Typed wanted = lower(term, inner);
      // MERGE stores it in this property, wherever it comes from.
      wanted.type.inferred.stored.reset();
      align_operands(actual, wanted, datum::Comparison::equal, term.span);
      test = algebra::compare(datum::Comparison::equal, std::move(actual.value),
                              std::move(wanted.value));
    }
    test.span = term.span;
    add_condition(
        is_list ? for_each_edge(variable.slot, subject, std::move(test)) : std::move(test),
        first_read, pending);
  };
  if (const Term* map = element.properties) {
    if (map->kind == Term::Kind::parameter) {
      fail("InvalidParameterUse",
           "MATCH and MERGE cannot take all properties from a parameter; list them, as in {name: "
           "$map.name}",
           map->span);
    }
    for (std::size_t index = 0; index < map->names.size() && !error_; ++index) {
      check(check_property(schema_, variable.type, map->names[index], map->span));
      add(*map->operands[index], &map->names[index]);
    }
  }
  for (const Term* conjunct : flatten(element.where, Term::Kind::all_of)) add(*conjunct, nullptr);
}

void Lowerer::add_condition(Expression condition, std::size_t first_read, PendingMatch& pending) {
  using Kind = Expression::Kind;
  if (error_) return;
  const std::span<const Slot> reads = std::span(reads_).subspan(first_read);
  const bool is_not_any =
      condition.kind == Kind::negation && condition.operands[0].kind == Kind::for_any;
  if (is_not_any || condition.kind == Kind::for_all || condition.kind == Kind::for_none) {
    const Expression& quantifier = is_not_any ? condition.operands[0] : condition;
    algebra::Binding test{quantifier.slot, quantifier.operands[1]};
    if (quantifier.kind != Kind::for_all)
      test.value = algebra::unary(Kind::negation, std::move(test.value));
    // The one read of the pattern's own variables is then that of the list.
    const auto is_own = [&](Slot slot) { return slot >= pending.first && slot < pending.end; };
    if (std::ranges::count_if(reads, is_own) == 1 &&
        add_step_condition(quantifier.operands[0], test, pending)) {
      return;
    }
  }
  if (add_hop_bounds(condition, pending)) return;
  check(check_shortest_paths(condition, reads, pending));
  const bool reads_path = std::ranges::any_of(pending.paths, [&](const PathSlots& slots) {
    return slots.path && std::ranges::count(reads, *slots.path) != 0;
  });
  std::vector<Expression>& conditions =
      reads_path ? pending.path_conditions : pending.match.conditions;
  if (condition.kind != Kind::all_of) return conditions.push_back(std::move(condition));
  for (Expression& operand : condition.operands) conditions.push_back(std::move(operand));
}

std::vector<std::string> Lowerer::plain_labels(const Term* labels, Term::Kind kind,
                                               TypeSet owners) {
  std::vector<std::string> names;
  NameSet seen;
  for (const Term* label : flatten(labels, kind)) {
    if (label->kind != Term::Kind::label || error_) return {};
    check(check_label(schema_, owners, *label));
    if (seen.insert(label->name).second) names.push_back(label->name);
  }
  return names;
}

Expression Lowerer::label_condition(const Term& labels, Slot subject, TypeSet owners) {
  using Kind = Expression::Kind;
  if (labels.kind == Term::Kind::any_label) {
    const Kind accessor = owners == kEdge ? Kind::type_name : Kind::labels;
    return algebra::compare(datum::Comparison::not_equal,
                            algebra::unary(accessor, algebra::slot_value(subject)),
                            algebra::literal(datum::Datum::list({})));
  }
  Expression out{.kind = Kind::has_labels,
                 .names = plain_labels(&labels, Term::Kind::all_of, owners)};
  if (!out.names.empty()) {
    out.operands.push_back(algebra::slot_value(subject));
    return out;
  }
  out.kind = labels.kind == Term::Kind::all_of   ? Kind::all_of
             : labels.kind == Term::Kind::any_of ? Kind::any_of
                                                 : Kind::negation;
  for (const Term* operand : labels.operands)
    out.operands.push_back(label_condition(*operand, subject, owners));
  return out;
}

}  // namespace braid::cypher
