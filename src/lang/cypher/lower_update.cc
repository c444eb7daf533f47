// SPDX-License-Identifier: Apache-2.0
#include <utility>
#include <variant>

#include "lang/cypher/lowerer.h"
#include "lang/cypher/map_functions.h"

namespace braid::cypher {

void Lowerer::lower_create(const Clause& clause, Scope& scope, Relation& out) {
  for (const PathSyntax& path : clause.paths) {
    const std::size_t query_terms = query_terms_;
    algebra::Create create;
    const PathSlots slots = create_path(path, scope, create);
    if (error_) return;
    // A subquery must see what the preceding CREATE made for all rows, so it is not fused with it.
    auto* previous = out.empty() ? nullptr : std::get_if<algebra::Create>(&out.back().details);
    if (previous != nullptr && query_terms == query_terms_) {
      for (auto& element : create.elements) previous->elements.push_back(std::move(element));
    } else {
      emit(out, std::move(create));
    }
    emit_path(slots, out);
  }
}

PathSlots Lowerer::create_path(const PathSyntax& path, Scope& scope, algebra::Create& out) {
  const bool is_merge = out.rejects_nulls;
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
    } else if (edge.labels == nullptr || edge.labels->kind != Term::Kind::label) {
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
  algebra::Create::Element out{.labels = written_labels(element.labels, type),
                               .is_edge = type == kEdge,
                               .span = element.span};
  if (element.properties != nullptr)
    out.properties = written_properties(*element.properties, owner, scope);
  out.slot = declare(element.variable, owner, scope);
  return out;
}

std::vector<std::string> Lowerer::written_labels(const Term* labels, TypeSet owner) {
  std::vector<std::string> names = plain_labels(labels, Term::Kind::all_of, owner);
  if (labels != nullptr && names.empty() && !error_) {
    check(syntax_error("UnexpectedSyntax",
                       "expected labels such as :A:B; `|`, `!` and `%` are only for matching",
                       labels->span));
  }
  return names;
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
  PendingMatch pending{.first = next_slot()};
  algebra::Create create{{}, true};
  pending.paths.push_back(create_path(clause.paths[0], scope, create));
  algebra::Merge merge;
  emit_match(clause, pending, scope, merge.match);
  emit(merge.on_create, std::move(create));
  emit_path(pending.paths[0], merge.on_create);
  lower_assignments(clause.on_create, scope, merge.on_create);
  lower_assignments(clause.assignments, scope, merge.on_match);
  emit(out, std::move(merge));
}

void Lowerer::lower_assignments(const std::vector<Assignment>& assignments, const Scope& scope,
                                Relation& out) {
  if (assignments.empty()) return;
  algebra::Update update;
  for (const Assignment& assignment : assignments) {
    const Term& target = *assignment.target;
    const Term& subject = target.operands.empty() ? target : *target.operands[0];
    const bool is_label = target.kind == Term::Kind::label_test;
    Typed owner = lower_as(subject, is_label ? kNode : kNode | kEdge,
                           is_label ? "changing a label" : "changing a property", scope);
    algebra::Update::Item item{
        .kind = assignment.kind, .target = std::move(owner.value), .span = target.span};
    if (is_label) {
      item.names = written_labels(target.operands[1], kNode);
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
    update.items.push_back(std::move(item));
  }
  emit(out, std::move(update));
}

void Lowerer::lower_delete(const Clause& clause, const Scope& scope, Relation& out) {
  algebra::Delete deletion{{}, clause.is_detaching};
  for (const Term* target : clause.terms) {
    if (target->kind == Term::Kind::label_test) {
      fail("InvalidDelete", "DELETE cannot remove a label; use REMOVE", target->span);
    }
    deletion.targets.push_back(lower_as(*target, kNode | kEdge | kPath, "DELETE", scope).value);
  }
  emit(out, std::move(deletion));
}

void Lowerer::lower_for_each(const Clause& clause, const Scope& scope, Relation& out) {
  Scope inner{&scope};
  Relation loop;
  lower_unwind(clause, inner, loop);
  // The whole body runs for one element before it runs for the next. That makes no difference
  // to a single clause, which can then take all elements at once.
  const Clauses& clauses = clause.body->branches[0];
  Relation body;
  for (const Clause& step : clauses) lower_clause(step, inner, clauses.size() == 1 ? loop : body);
  if (!body.empty()) emit(loop, algebra::Apply{algebra::Apply::Kind::effect, std::move(body)});
  emit(out, algebra::Apply{algebra::Apply::Kind::effect, std::move(loop)});
}

}  // namespace braid::cypher
