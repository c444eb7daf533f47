// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "query/lang/cypher/lowerer.h"
#include "query/lang/cypher/map_functions.h"
#include "query/lang/cypher/match_lowerer.h"
#include "query/lang/cypher/own_writes.h"
#include "query/lang/cypher/pattern_functions.h"

namespace braid::cypher {

void Lowerer::lower_create(const Clause& clause, Scope& scope, Relation& out) {
  for (const PathSyntax& path : clause.paths) {
    algebra::Create create;
    const PathSlots slots = create_path(path, scope, create);
    if (error_) return;
    for (algebra::Create::Element& element : create.elements) {
      // A subquery sees the elements before this one for all rows, and this one for none.
      algebra::Project values;
      for (auto* const value : {&element.dynamic_labels, &element.properties}) {
        if (*value && has_subquery(**value)) compute_first(**value, values);
      }
      if (!values.bindings.empty()) emit(out, std::move(values));
      if (out.empty() || !algebra::is<algebra::Create>(out.back())) emit(out, algebra::Create{});
      algebra::as<algebra::Create>(out.back())->elements.push_back(std::move(element));
    }
    emit_path(slots, out);
  }
}

void Lowerer::compute_first(Expression& value, algebra::Project& out) {
  Expression computed = algebra::slot_value(statement_.add_slot());
  computed.span = value.span;
  out.bindings.push_back({computed.slot, std::move(value)});
  value = std::move(computed);
}

PathSlots Lowerer::create_path(const PathSyntax& path, Scope& scope, algebra::Create& out) {
  const bool is_merge = out.rejects_nulls;
  if (path.has_prefix || !path.parts.empty() || !path.conditions.empty()) {
    check(syntax_error("UnexpectedSyntax",
                       "a pattern of CREATE or MERGE cannot contain a selector, a path mode, WHERE "
                       "or a named subpath; these are only for MATCH",
                       path.span));
  }
  PathSlots slots;
  for (const ElementSyntax& node : path.nodes) {
    if (find_variable(node.variable, scope, node.span) == nullptr) {
      slots.nodes.push_back(out.elements.emplace_back(create_element(node, kNode, scope)).slot);
      continue;
    }
    if (path.edges.empty() || node.labels != nullptr || node.properties != nullptr ||
        node.where != nullptr) {
      fail("VariableAlreadyBound",
           "the variable " + cited(node.variable) +
               " is already defined; use another name for a new node, or SET to change this one",
           node.span);
    }
    slots.nodes.push_back(bind_element(node, {kNode}, scope));
  }
  for (std::size_t index = 0; index < path.edges.size(); ++index) {
    const EdgeSyntax& edge = path.edges[index];
    require_new(edge.variable, scope, edge.span);
    if (edge.traversal != algebra::Traversal::edge) {
      fail("CreatingVarLength", "a variable-length relationship cannot be created", edge.span);
    } else if (edge.labels == nullptr || (edge.labels->kind != Term::Kind::label &&
                                          edge.labels->kind != Term::Kind::dynamic_label)) {
      fail("NoSingleRelationshipType",
           "a new relationship needs exactly one type, as in -[:KNOWS]->", edge.span);
    } else if (edge.direction == algebra::Direction::both && !is_merge) {
      fail("RequiresDirectedRelationship",
           "a new relationship needs exactly one direction, as in -[:KNOWS]->", edge.span);
    }
    algebra::Create::Element& element =
        out.elements.emplace_back(create_element(edge, kEdge, scope));
    element.source = slots.nodes[index];
    element.target = slots.nodes[index + 1];
    if (edge.direction == algebra::Direction::incoming) std::swap(element.source, element.target);
    element.is_undirected = edge.direction == algebra::Direction::both;
    slots.edges.push_back(element.slot);
  }
  bind_path(path, slots, scope);
  return slots;
}

algebra::Create::Element Lowerer::create_element(const ElementSyntax& element, TypeSet type,
                                                 Scope& scope) {
  if (element.where != nullptr) {
    check(syntax_error("UnexpectedSyntax", "a pattern of CREATE or MERGE cannot contain WHERE",
                       element.where->span));
  }
  const StaticType owner{type, kAnyType, element.labels};
  algebra::Create::Element out{.is_edge = type == kEdge, .span = element.span};
  out.dynamic_labels = written_labels(element.labels, type, scope, out.labels);
  if (element.properties != nullptr)
    out.properties = written_properties(*element.properties, owner, scope);
  out.slot = declare(element.variable, owner, scope);
  return out;
}

std::optional<Expression> Lowerer::written_labels(const Term* labels, TypeSet owner,
                                                  const Scope& scope,
                                                  std::vector<std::string>& names) {
  Term fixed{Term::Kind::all_of};
  std::vector<Expression> lists;
  for (const Term* label : flatten(labels, Term::Kind::all_of)) {
    if (label->kind == Term::Kind::label) {
      fixed.operands.push_back(label);
    } else if (label->kind == Term::Kind::dynamic_label && label->name == "all") {
      lists.push_back(lower_label_names(*label, scope));
    } else if (!error_) {
      check(syntax_error(
          "UnexpectedSyntax",
          "expected labels such as :A:B; `|`, `!`, `%` and $any() are only for matching",
          labels->span));
    }
  }
  names = plain_labels(&fixed, Term::Kind::all_of, owner);
  if (lists.empty()) return std::nullopt;
  return owner == kEdge ? single_type(std::move(lists.front())) : joined_names(std::move(lists));
}

Expression Lowerer::written_properties(const Term& properties, const StaticType& owner,
                                       const Scope& scope) {
  if (properties.kind == Term::Kind::map) {
    for (const std::string& name : properties.names) {
      if (!error_) check(check_property(schema_, owner, name, properties.span));
    }
  }
  return lower_as(properties, kMapLike, "SET", scope).value;
}

void Lowerer::lower_merge(const Clause& clause, Scope& scope, Relation& out) {
  MatchLowerer match(*this, clause, clause.paths, scope);
  algebra::Create create{{}, true};
  const PathSlots slots = create_path(clause.paths[0], scope, create);
  algebra::Merge merge;
  match.lower({slots}, merge.match);
  emit(merge.on_create, std::move(create));
  emit_path(slots, merge.on_create);
  lower_assignments(clause.on_create, scope, merge.on_create);
  lower_assignments(clause.assignments, scope, merge.on_match);
  if (!error_) prepare_for_join(merge, parameter_slots_);
  emit(out, std::move(merge));
}

void Lowerer::lower_assignments(const std::vector<Assignment>& assignments, const Scope& scope,
                                Relation& out) {
  if (assignments.empty()) return;
  // The items of one target stand together, in the order in which the targets first appear.
  std::vector<std::vector<algebra::Update::Item>> groups;
  std::map<std::size_t, std::size_t> group_of;
  for (const Assignment& assignment : assignments) {
    const Term& target = *assignment.target;
    const Term& subject = target.operands.empty() ? target : *target.operands[0];
    const bool is_label = target.kind == Term::Kind::label_test;
    Typed owner = lower_as(subject, is_label ? kNode : kNode | kEdge,
                           is_label ? "changing a label" : "changing a property", scope);
    algebra::Update::Item item{
        .kind = assignment.kind, .target = std::move(owner.value), .span = target.span};
    if (is_label) {
      item.value =
          written_labels(target.operands[1], kNode, scope, item.names).value_or(Expression());
    } else if (target.kind == Term::Kind::property) {
      check(check_property(schema_, owner.type, target.name, target.span));
      item.names.push_back(target.name);
      item.value = lower(*assignment.value, scope).value;
    } else if (target.kind == Term::Kind::subscript) {
      Typed key = lower_as(*target.operands[1], kString, "a property name", scope);
      item.value = single_entry_map(std::move(key.value), lower(*assignment.value, scope).value);
    } else {
      item.value = written_properties(*assignment.value, owner.type, scope);
    }
    const bool is_variable = item.target.kind == Expression::Kind::slot;
    const auto [group, is_new] =
        group_of.try_emplace(is_variable ? item.target.slot : subject.hash, groups.size());
    if (is_new) groups.emplace_back();
    groups[group->second].push_back(std::move(item));
  }
  algebra::Update update;
  for (std::vector<algebra::Update::Item>& items : groups) {
    let_accumulate(items, statement_);
    for (algebra::Update::Item& item : items) update.items.push_back(std::move(item));
  }
  emit(out, std::move(update));
}

void Lowerer::lower_delete(const Clause& clause, const Scope& scope, Relation& out) {
  algebra::Delete deletion{{}, clause.is_detaching};
  algebra::Project values;
  for (const Term* target : clause.terms) {
    if (target->kind == Term::Kind::label_test) {
      fail("InvalidDelete", "DELETE cannot remove a label; use REMOVE", target->span);
    }
    deletion.targets.push_back(lower_as(*target, kNode | kEdge | kPath, "DELETE", scope).value);
    if (deletion.targets.back().kind != Expression::Kind::slot)
      compute_first(deletion.targets.back(), values);
  }
  if (!values.bindings.empty()) emit(out, std::move(values));
  emit(out, std::move(deletion));
}

void Lowerer::lower_for_each(const Clause& clause, const Scope& scope, Relation& out) {
  Scope inner{&scope};
  Relation loop;
  lower_unwind(clause, inner, loop);
  const Clauses& clauses = clause.body->branches[0];
  Relation body;
  for (const Clause& step : clauses) lower_clause(step, inner, body);
  // The whole body runs for one element before it runs for the next. A single clause takes all
  // elements at once, unless it is a SET to which that makes a difference.
  const auto* const update = body.empty() ? nullptr : algebra::as<algebra::Update>(body.front());
  if (clauses.size() > 1 || (update != nullptr && reads_own_writes(*update, parameter_slots_))) {
    emit(loop, algebra::Apply{algebra::Apply::Kind::effect, std::move(body)});
  } else {
    for (algebra::Operator& op : body) loop.push_back(std::move(op));
  }
  emit(out, algebra::Apply{algebra::Apply::Kind::effect, std::move(loop)});
}

}  // namespace braid::cypher
