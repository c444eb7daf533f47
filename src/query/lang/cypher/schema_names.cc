// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/schema_names.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/util/quoting.h"
#include "base/util/references.h"
#include "base/util/similar_name.h"
#include "query/lang/cypher/errors.h"
#include "query/plan/names.h"

namespace braid::cypher {
namespace {

/// `if_dynamic` is assumed of each dynamic label, and its opposite under a negation.
bool satisfies(const Term* labels, const std::function<bool(std::string_view)>& has_label,
               bool if_dynamic = true) {
  if (labels == nullptr) return true;
  const auto holds = [&](const Term* operand) { return satisfies(operand, has_label, if_dynamic); };
  switch (labels->kind) {
    case Term::Kind::label: return has_label(labels->name);
    case Term::Kind::dynamic_label: return if_dynamic;
    case Term::Kind::negation: return !satisfies(labels->operands[0], has_label, !if_dynamic);
    case Term::Kind::any_of: return std::ranges::any_of(labels->operands, holds);
    default: return std::ranges::all_of(labels->operands, holds);
  }
}

std::vector<const schema::RecordType*> possible_types(const schema::Schema& schema,
                                                      const StaticType& owner) {
  std::vector<const schema::RecordType*> out;
  for (const schema::NodeType& type : schema.node_types()) {
    const auto has_label = [&](std::string_view name) { return algebra::has_label(type, name); };
    if ((owner.types & kNode) != 0 && satisfies(owner.labels, has_label)) out.push_back(&type);
  }
  for (const schema::EdgeType& type : schema.edge_types()) {
    const auto has_type = [&](std::string_view name) {
      return std::ranges::count(algebra::edge_tables(schema, name), &type) != 0;
    };
    if ((owner.types & kEdge) != 0 && satisfies(owner.labels, has_type)) out.push_back(&type);
  }
  return out;
}

TypeSet types_of(columnar::ScalarKind kind) {
  using columnar::ScalarKind;
  switch (kind) {
    case ScalarKind::string: return kString;
    case ScalarKind::blob: return kBytes;
    case ScalarKind::boolean: return kBoolean;
    case ScalarKind::date: return kDate;
    case ScalarKind::date_time: return kDateTime;
    default: return columnar::is_integer(kind) ? kInteger : kFloat;
  }
}

StaticType type_of(const schema::Property& property) {
  const columnar::PropertyType& declared = property.type;
  if (declared.kind == columnar::ScalarKind::json) return {};
  StaticType out{.inferred = {types_of(declared.kind), 0, true, false, declared.kind}};
  if (declared.shape == columnar::Shape::enumeration) {
    out.inferred.words = std::make_shared<const Vocabulary>(
        Vocabulary{"value of " + cited(property.name), declared.enum_values});
  }
  out.inferred.is_vector = declared.shape == columnar::Shape::vector;
  return declared.shape == columnar::Shape::list || out.inferred.is_vector ? out.list() : out;
}

StaticType schemaless_property(TypeSet owners, const Term* labels, std::string_view name) {
  auto origins = std::make_shared<std::vector<algebra::StoredOrigin>>();
  Terms choices = flatten(labels, Term::Kind::any_of);
  if (choices.empty()) choices.push_back(nullptr);
  for (const TypeSet owner : {kNode, kEdge}) {
    if ((owners & owner) == 0) continue;
    for (const Term* const choice : choices) {
      origins->push_back({owner == kEdge, {}, std::string(name)});
      for (const Term* const label : flatten(choice, Term::Kind::all_of)) {
        if (label->kind == Term::Kind::label) origins->back().labels.push_back(label->name);
      }
    }
  }
  return {.inferred = {.origins = std::move(origins)}};
}

Error unknown_name(std::string_view reason, const std::string& message, std::string_view name,
                   const NameSet& known, SourceSpan span) {
  const std::string similar = base::did_you_mean(name, known, std::identity{}, base::cypher_name);
  return datum::fault("SemanticError", reason, message + cited(name))
      .with("remedy",
            similar.empty() ? "check the name, or add it with <@schema apply>"_refs : similar)
      .at(span);
}

}  // namespace

NameSet declared_labels(const schema::Schema& schema, TypeSet owners) {
  NameSet names;
  if ((owners & kNode) != 0) {
    for (const schema::NodeType& type : schema.node_types()) {
      names.insert(type.name);
      names.insert(type.interfaces.begin(), type.interfaces.end());
    }
  }
  if ((owners & kEdge) != 0) {
    for (const schema::EdgeType& type : schema.edge_types())
      names.insert(algebra::declared_name(type));
  }
  return names;
}

NameSet declared_properties(const schema::Schema& schema, const StaticType& owner) {
  NameSet names;
  for (const schema::RecordType* type : possible_types(schema, owner)) {
    for (const schema::Property& property : type->properties) names.insert(property.name);
  }
  return names;
}

StaticType label_type(const schema::Schema& schema, TypeSet owner) {
  const NameSet names = declared_labels(schema, owner);
  StaticType out{kString};
  out.inferred.is_declared = true;
  out.inferred.words = std::make_shared<const Vocabulary>(
      Vocabulary{owner == kEdge ? "edge type" : "label",
                 std::vector<std::string>(names.begin(), names.end()), owner == kEdge});
  return out;
}

StaticType property_type(const schema::Schema& schema, const StaticType& owner,
                         std::string_view name) {
  if ((owner.known() & ~(kNode | kEdge)) != 0) return {};
  const Term* const labels = owner.labels != nullptr ? owner.labels : owner.inferred.labels;
  if (schema.is_schemaless()) return schemaless_property(owner.known(), labels, name);
  StaticType out = null_type();
  for (const schema::RecordType* type : possible_types(schema, {owner.known(), kAnyType, labels})) {
    if (const schema::Property* property = type->property(name)) out.include(type_of(*property));
  }
  out.inferred.is_property = owner.types == owner.known();
  return out;
}

bool has_one_table(const schema::Schema& schema, const algebra::NodePattern& node) {
  return schema.node_types().size() == 1 ||
         std::ranges::any_of(node.labels, [&schema](const std::string& label) {
           return std::ranges::count_if(schema.node_types(), [&](const schema::NodeType& type) {
                    return algebra::has_label(type, label);
                  }) == 1;
         });
}

bool has_one_table(const schema::Schema& schema, const algebra::EdgePattern& edge) {
  return schema.edge_types().size() == 1 ||
         (edge.types.size() == 1 && algebra::edge_tables(schema, edge.types[0]).size() == 1);
}

Status check_label(const schema::Schema& schema, TypeSet owners, const Term& label) {
  if (schema.is_schemaless() || !possible_types(schema, {owners, kAnyType, &label}).empty())
    return Unit{};
  const NameSet known = declared_labels(schema, owners);
  if (owners == kEdge) {
    return unknown_name("UnknownRelationshipType", "the schema has no edge type ", label.name,
                        known, label.span);
  }
  return unknown_name("UnknownLabel", "the schema has no node type or implemented interface ",
                      label.name, known, label.span);
}

Status check_property(const schema::Schema& schema, const StaticType& owner, std::string_view name,
                      SourceSpan span) {
  if (schema.is_schemaless() || (owner.types & ~(kNode | kEdge)) != 0) return Unit{};
  const std::vector<const schema::RecordType*> types = possible_types(schema, owner);
  const auto has_it = [&](const schema::RecordType* type) {
    return type->property(name) != nullptr;
  };
  if (types.empty() || std::ranges::any_of(types, has_it)) return Unit{};
  const std::string message = types.size() == 1 ? cited(types[0]->name) + " has no property "
                                                : "none of the matching types has a property ";
  return unknown_name("UnknownProperty", message, name, declared_properties(schema, owner), span);
}

}  // namespace braid::cypher
