// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/named_rules.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "storage/schema/evolution.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/schemaless.h"
#include "storage/schema/search_annotations.h"

namespace braid::schema {
namespace {

using NamedKind = NamedDeclaration::Kind;

/// Bounds the work and memory that a short text can cause through interfaces and edge pairs.
constexpr std::size_t kAttachedMembersMax = std::size_t{1} << 20;

Error named_error(const NamedDeclaration& declaration, std::string_view cause,
                  ErrorCode code = ErrorCode::type_error) {
  return Error(code, fmt::format("{}: {}", heading_of(declaration), cause)).at(declaration.span);
}

bool is_storable_name(const std::string& name) {
  return !name.empty() && name.find('\0') == std::string::npos &&
         base::utf8_end(name) == name.size();
}

bool is_search_index(const NamedDeclaration& declaration) {
  return declaration.kind == NamedKind::fulltext || declaration.kind == NamedKind::vector;
}

Status check_name_list(const NamedDeclaration& declaration, const std::vector<std::string>& names,
                       std::string_view what, bool allows_several) {
  const std::size_t limit = allows_several ? kNamedMembersMax : 1;
  if (names.empty() || names.size() > limit) {
    return named_error(declaration,
                       fmt::format("`{}` takes {} {} name{}, not {}", name_of(declaration.kind),
                                   limit == 1 ? "one" : fmt::format("1 to {}", limit), what,
                                   limit == 1 ? "" : "s", names.size()));
  }
  std::set<std::string_view> seen;
  for (const std::string& name : names) {
    if (!is_storable_name(name))
      return named_error(declaration,
                         fmt::format("a {} name cannot be empty or contain NUL", what));
    if (!seen.insert(name).second)
      return named_error(declaration,
                         fmt::format("the {} {} is named twice; keep one", what, name));
  }
  return Unit{};
}

/// What the property's type would have to be; empty if it fits.
std::string_view needed_type(const NamedDeclaration& declaration,
                             const columnar::PropertyType& type) {
  using columnar::ScalarKind;
  using columnar::Shape;
  if (declaration.is_unique()) {
    const bool fits = type.shape != Shape::list && type.shape != Shape::vector &&
                      type.kind != ScalarKind::blob && type.kind != ScalarKind::json;
    return fits ? "" : "a scalar other than Blob and Json";
  }
  if (declaration.kind == NamedKind::merge && type.kind != ScalarKind::json) {
    const bool is_number = type.shape == Shape::scalar &&
                           (columnar::is_integer(type.kind) || type.kind == ScalarKind::f32 ||
                            type.kind == ScalarKind::f64);
    if (declaration.rule == MergeRule::sum && !is_number) return "a number";
    if (declaration.rule == MergeRule::set_union && type.shape != Shape::list) return "a list";
  }
  if (declaration.kind == NamedKind::fulltext)
    return type.kind == ScalarKind::string ? "" : "a String or [String]";
  if (declaration.kind != NamedKind::vector) return {};
  const bool fits = type.shape == Shape::vector
                        ? declaration.dimensions == 0 || declaration.dimensions == type.vector_size
                        : type.shape == Shape::list &&
                              (type.kind == ScalarKind::f32 || type.kind == ScalarKind::f64);
  return fits ? "" : "a list of floats, or a Vector with the dimensions of the index";
}

/// Whether the property is in a key, in `@unique` or in an embedding, and so has no merge rule.
bool is_tied(const RecordType& type, bool is_edge, std::size_t property) {
  const auto has_it = [&](const std::vector<Member>& members) {
    return std::ranges::count(members, Member{Member::Kind::property, property}) > 0;
  };
  const auto embeds_it = [&](const Embed& embed) {
    return embed.source == property || embed.property == property;
  };
  return has_it(type.key) || std::ranges::any_of(own_uniques(type), has_it) ||
         (!is_edge && std::ranges::any_of(static_cast<const NodeType&>(type).embeds, embeds_it));
}

/// The tables that a merge rule without a label can apply to.
std::set<const RecordType*> tables_for_any_label(const Schema& schema,
                                                 const NamedDeclaration& rule) {
  std::set<const RecordType*> tables;
  for (const TypeRef type : types_of(schema)) {
    if (type.is_edge != rule.is_edge) continue;
    const auto index = type->property_index(rule.properties.front());
    if (type->is_schemaless || (index && !is_tied(*type.record, type.is_edge, *index) &&
                                needed_type(rule, type->properties[*index].type).empty()))
      tables.insert(type.record);
  }
  return tables;
}

Status check_typed_properties(const NamedDeclaration& declaration,
                              const std::set<const RecordType*>& tables) {
  for (const std::string& name : declaration.properties) {
    std::size_t missing = 0;
    for (const RecordType* const table : tables) {
      const Property* const property = table->property(name);
      if (property == nullptr) {
        if (declaration.kind == NamedKind::fulltext && ++missing < tables.size()) continue;
        return named_error(declaration,
                           fmt::format("{} has no property {}; add the property to the schema, or "
                                       "remove the declaration",
                                       table->name, name));
      }
      if (declaration.kind == NamedKind::merge &&
          is_tied(*table, declaration.is_edge, *table->property_index(name))) {
        return named_error(declaration, fmt::format("{}.{} is part of a key, of @unique or of an "
                                                    "embedding, so it cannot have a merge rule",
                                                    table->name, name));
      }
      const std::string_view needed = needed_type(declaration, property->type);
      if (needed.empty()) continue;
      return named_error(declaration,
                         fmt::format("{}.{} has the type {}, but must be {}", table->name, name,
                                     to_string(property->type), needed));
    }
  }
  if (declaration.is_unique() && tables.size() > 1) {
    return named_error(declaration,
                       "uniqueness cannot be enforced across several node types or pairs of node "
                       "types; declare it for a single type",
                       ErrorCode::unsupported);
  }
  return Unit{};
}

void attach_to_table(const std::shared_ptr<const NamedDeclaration>& declaration, RecordType& type) {
  type.named.push_back(declaration);
  if (declaration->constrains_values()) type.has_named_value_constraints = true;
  if (declaration->is_unique()) {
    std::vector<Member> members = members_of(*declaration, type);
    const auto is_same = [&](const std::vector<Member>& other) {
      return std::ranges::is_permutation(members, other);
    };
    if (is_same(type.key) || std::ranges::any_of(type.uniques, is_same)) return;
    type.uniques.push_back(std::move(members));
    ++type.named_unique_count;
  } else if (!type.is_schemaless &&
             (declaration->kind == NamedKind::range || declaration->kind == NamedKind::text)) {
    std::vector<Member> members = members_of(*declaration, type);
    if (std::ranges::count(type.indexes, members) > 0) return;
    type.indexes.push_back(std::move(members));
    ++type.named_index_count;
  }
}

}  // namespace

Status check_named(const NamedDeclaration& declaration) {
  if (!is_storable_name(declaration.name)) {
    return Error(ErrorCode::type_error,
                 "the name of an index or constraint must be UTF-8 without NUL, and not empty")
        .at(declaration.span);
  }
  if (declaration.kind == NamedKind::lookup) {
    if (declaration.labels.empty() && declaration.properties.empty()) return Unit{};
    return named_error(declaration, "a lookup index has no labels or properties; remove them");
  }
  const bool may_be_composite = declaration.is_unique() || declaration.kind == NamedKind::range ||
                                declaration.kind == NamedKind::fulltext;
  if (declaration.kind != NamedKind::merge || !declaration.labels.empty()) {
    BRAID_TRY(check_name_list(declaration, declaration.labels,
                              declaration.is_edge ? "type" : "label",
                              is_search_index(declaration)));
  }
  BRAID_TRY(check_name_list(declaration, declaration.properties, "property", may_be_composite));
  if (declaration.kind != NamedKind::fulltext) return Unit{};
  const auto language = language_of_analyzer(declaration.analyzer);
  if (!language)
    return named_error(declaration, language.error().message(), language.error().code());
  return Unit{};
}

std::vector<const RecordType*> tables_with_label(const Schema& schema, bool is_edge,
                                                 std::string_view label) {
  std::vector<const RecordType*> tables;
  if (!is_edge) {
    for (const NodeType& type : schema.node_types()) {
      if (type.is_schemaless || type.name == label ||
          std::ranges::count(type.interfaces, label) > 0)
        tables.push_back(&type);
    }
    return tables;
  }
  for (const EdgeType& type : schema.edge_types()) {
    if (type.is_schemaless || type.name == label) tables.push_back(&type);
  }
  if (!tables.empty()) return tables;
  const auto loose = [](std::string_view name) {
    std::string out = folded_name(name);
    std::erase(out, '_');
    return out;
  };
  const std::string wanted = loose(label);
  for (const EdgeType& type : schema.edge_types()) {
    if (loose(type.name) != wanted) continue;
    if (!tables.empty() && tables.front()->name != type.name) return {};
    tables.push_back(&type);
  }
  return tables;
}

Status attach_named(const Schema& schema,
                    const std::function<RecordType&(const RecordType&, bool is_edge)>& writable) {
  std::set<std::string_view> names;
  std::size_t attached = 0;
  const std::size_t table_count = schema.node_types().size() + schema.edge_types().size();
  for (const NamedDeclaration& declaration : schema.document().named) {
    BRAID_TRY(check_named(declaration));
    if (!names.insert(declaration.name).second)
      return named_error(declaration, "another index or constraint has this name; rename one");
    std::set<const RecordType*> tables;
    if (declaration.kind == NamedKind::merge && declaration.labels.empty()) {
      tables = tables_for_any_label(schema, declaration);
      attached += table_count;
    }
    for (const std::string& label : declaration.labels) {
      const auto found = tables_with_label(schema, declaration.is_edge, label);
      if (found.empty()) {
        return named_error(declaration,
                           fmt::format("the schema has no {} type {}; add the type, or remove the "
                                       "declaration",
                                       declaration.is_edge ? "edge" : "node", label));
      }
      tables.insert(found.begin(), found.end());
    }
    attached +=
        tables.size() * declaration.properties.size() + table_count * declaration.labels.size();
    if (names.size() > kNamedDeclarationsMax || attached > kAttachedMembersMax) {
      return named_error(declaration, "the schema has too many indexes and constraints; drop some",
                         ErrorCode::resource_limit);
    }
    if (!schema.is_schemaless()) BRAID_TRY(check_typed_properties(declaration, tables));
    const auto shared = std::make_shared<const NamedDeclaration>(declaration);
    for (const RecordType* const table : tables)
      attach_to_table(shared, writable(*table, declaration.is_edge));
  }
  return Unit{};
}

std::vector<Member> members_of(const NamedDeclaration& declaration, const RecordType& type) {
  std::vector<Member> members;
  if (type.is_schemaless)
    members.push_back({Member::Kind::label, kLabelsProperty, declaration.labels.front()});
  for (const std::string& name : declaration.properties) {
    if (type.is_schemaless) {
      members.push_back({Member::Kind::field, kPropertiesProperty, name});
    } else if (const auto index = type.property_index(name)) {
      members.push_back({Member::Kind::property, *index});
    }
  }
  return members;
}

const NamedDeclaration* owner_of_unique(const RecordType& type, std::size_t unique) {
  for (const auto& declaration : type.named) {
    if (declaration->is_unique() &&
        std::ranges::is_permutation(members_of(*declaration, type), type.uniques[unique]))
      return declaration.get();
  }
  return nullptr;
}

bool has_new_value_constraint(const RecordType& before, const RecordType& after) {
  const auto is_same_property = [&](const std::string& name) {
    const Property* const was = before.property(name);
    const Property* const is = after.property(name);
    return after.is_schemaless || (was->id == is->id && was->type == is->type);
  };
  return std::ranges::any_of(after.named, [&](const auto& declaration) {
    const auto is_same = [&](const auto& other) { return *other == *declaration; };
    return declaration->constrains_values() &&
           (std::ranges::none_of(before.named, is_same) ||
            !std::ranges::all_of(declaration->properties, is_same_property));
  });
}

}  // namespace braid::schema
