// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/named_rules.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "storage/schema/embedding_index.h"
#include "storage/schema/evolution.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/schemaless.h"
#include "storage/schema/search_annotations.h"

namespace braid::schema {
namespace {

using NamedKind = NamedDeclaration::Kind;

/// Bounds the work and memory that a short text can cause through interfaces and edge pairs.
constexpr std::size_t kAttachedMembersMax = std::size_t{1} << 20;
constexpr std::size_t kLabelTestsMax = std::size_t{1} << 24;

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
  if (declaration.is_unique() || declaration.is_merge_key()) {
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
    const bool is_text = type.shape == Shape::scalar && type.kind == ScalarKind::string;
    if (declaration.rule == MergeRule::edits && !is_text && type.shape != Shape::list)
      return "a String or a list";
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
    return embed.index == nullptr && (embed.source == property || embed.property == property);
  };
  return has_it(type.key) || std::ranges::any_of(own_uniques(type), has_it) ||
         (!is_edge && std::ranges::any_of(static_cast<const NodeType&>(type).embeds, embeds_it));
}

/// The tables that a merge rule without a label can apply to.
std::vector<const RecordType*> tables_for_any_label(const Schema& schema,
                                                    const NamedDeclaration& rule) {
  std::vector<const RecordType*> tables;
  for (const TypeRef type : types_of(schema)) {
    if (type.is_edge != rule.is_edge) continue;
    const auto index = type->property_index(rule.properties.front());
    if (type->is_schemaless || (index && !is_tied(*type.record, type.is_edge, *index) &&
                                needed_type(rule, type->properties[*index].type).empty()))
      tables.push_back(type.record);
  }
  return tables;
}

Status check_typed_properties(const NamedDeclaration& declaration,
                              const std::vector<const RecordType*>& tables) {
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
      if (declaration.is_merge_key() && table->is_keyed()) {
        return named_error(declaration, fmt::format("a merge knows the rows of {} by their @key; "
                                                    "remove the declaration",
                                                    table->name));
      }
      if (declaration.combines_values() &&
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

using NamedPointer = std::shared_ptr<const NamedDeclaration>;

bool is_only_a_name(const NamedDeclaration& declaration, const Schema& schema) {
  return schema.is_schemaless() && !declaration.is_constraint() && !is_search_index(declaration);
}

LabelConstraints constraints_of(const RecordType& type, const NamedDeclaration& declaration) {
  const LabelConstraints* const found = type.by_label.find(declaration.labels.front());
  return found == nullptr ? LabelConstraints() : *found;
}

/// Whether a serial number belongs to the tuple of this constraint.
auto is_tuple_of(const NamedDeclaration& declaration, const RecordType& type) {
  return [&type, members = members_of(declaration, type)](std::uint64_t serial) {
    return std::ranges::is_permutation(members, type.uniques[unique_with_serial(type, serial)]);
  };
}

void attach_to_label(const NamedPointer& declaration, RecordType& type) {
  LabelConstraints own = constraints_of(type, *declaration);
  if (declaration->constrains_values()) own.values.push_back(declaration);
  if (declaration->is_unique() &&
      std::ranges::none_of(own.uniques, is_tuple_of(*declaration, type))) {
    own.uniques.push_back(type.unique_serials.empty() ? 0 : type.unique_serials.back() + 1);
    type.unique_serials.push_back(own.uniques.back());
    type.uniques.push_back(members_of(*declaration, type));
    ++type.named_unique_count;
  }
  type.by_label.put(declaration->labels.front(), std::move(own));
}

void attach_to_table(const NamedPointer& declaration, RecordType& type) {
  type.named.push_back(declaration);
  if (declaration->constrains_values()) type.has_named_value_constraints = true;
  if (declaration->is_greatest_rule()) type.has_greatest_rule = true;
  if (declaration->combines_values()) type.has_merge_rule = true;
  if (declaration->computes_vectors()) attach_embed(declaration, static_cast<NodeType&>(type));
  if (type.is_schemaless) {
    if (declaration->restricts_rows()) attach_to_label(declaration, type);
  } else if (declaration->is_unique()) {
    std::vector<Member> members = members_of(*declaration, type);
    const auto is_same = [&](const std::vector<Member>& other) {
      return std::ranges::is_permutation(members, other);
    };
    if (is_same(type.key) || std::ranges::any_of(type.uniques, is_same)) return;
    type.uniques.push_back(std::move(members));
    ++type.named_unique_count;
  } else if (declaration->kind == NamedKind::range || declaration->kind == NamedKind::text ||
             declaration->is_merge_key()) {
    std::vector<Member> members = members_of(*declaration, type);
    if (std::ranges::count(type.indexes, members) > 0) return;
    type.indexes.push_back(std::move(members));
    ++type.named_index_count;
  }
}

/// Leaves the table as if only the others had been attached.
void detach_from_table(const NamedPointer& gone, RecordType& type) {
  type.named.erase(std::ranges::find(type.named, gone).index());
  if (gone->computes_vectors()) detach_embed(static_cast<NodeType&>(type));
  type.has_named_value_constraints =
      type.has_named_value_constraints &&
      std::ranges::any_of(type.named, &NamedDeclaration::constrains_values);
  if (gone->is_greatest_rule())
    type.has_greatest_rule = std::ranges::any_of(type.named, &NamedDeclaration::is_greatest_rule);
  if (gone->combines_values())
    type.has_merge_rule = std::ranges::any_of(type.named, &NamedDeclaration::combines_values);
  const auto has_same_tuple = [&](const NamedPointer& other) {
    return gone->is_unique() && other->is_unique() && other->labels == gone->labels &&
           std::ranges::is_permutation(other->properties, gone->properties);
  };
  if (!type.is_schemaless || std::ranges::any_of(type.named, has_same_tuple)) {
    for (; type.named_unique_count > 0; --type.named_unique_count)
      type.uniques.erase(type.uniques.size() - 1);
    type.indexes.resize(type.indexes.size() - std::exchange(type.named_index_count, 0));
    type.unique_serials = {};
    type.by_label = {};
    for (const NamedPointer& each : std::exchange(type.named, {})) attach_to_table(each, type);
    return;
  }
  if (!gone->restricts_rows()) return;
  LabelConstraints own = constraints_of(type, *gone);
  std::erase(own.values, gone);
  if (gone->is_unique()) {
    const auto serial = std::ranges::find_if(own.uniques, is_tuple_of(*gone, type));
    const std::size_t position = unique_with_serial(type, *serial);
    type.uniques.erase(position);
    type.unique_serials.erase(position);
    --type.named_unique_count;
    own.uniques.erase(serial);
  }
  type.by_label.put(gone->labels.front(), std::move(own));
}

std::size_t subject_hash(const NamedDeclaration& declaration) {
  const std::hash<std::string> hash;
  std::size_t sum = 0;
  for (const std::string& label : declaration.labels) sum += hash(label);
  for (const std::string& property : declaration.properties) sum = (31 * sum) + hash(property);
  return sum;
}

std::size_t label_count(const NamedDeclaration& declaration) {
  return declaration.kind == NamedKind::merge ? 1 : declaration.labels.size();
}

/// The positions of its tables among the node types or the edge types.
Result<std::vector<std::size_t>> checked_tables(const Schema& schema,
                                                const NamedDeclaration& declaration) {
  if (declaration.is_plan()) return std::vector<std::size_t>();
  std::vector<const RecordType*> tables;
  if (declaration.kind == NamedKind::merge && declaration.labels.empty())
    tables = tables_for_any_label(schema, declaration);
  std::set<const RecordType*> seen;
  for (const std::string& label : declaration.labels) {
    const auto found = tables_with_label(schema, declaration.is_edge, label);
    if (found.empty()) {
      return named_error(declaration,
                         fmt::format("the schema has no {} type {}; add the type, or remove the "
                                     "declaration",
                                     declaration.is_edge ? "edge" : "node", label));
    }
    for (const RecordType* const table : found) {
      if (seen.insert(table).second) tables.push_back(table);
    }
  }
  if (!schema.is_schemaless()) BRAID_TRY(check_typed_properties(declaration, tables));
  std::vector<std::size_t> positions(tables.size());
  std::ranges::transform(tables, positions.begin(), [&](const RecordType* table) {
    if (!declaration.is_edge) return static_cast<const NodeType*>(table)->position;
    return static_cast<std::size_t>(static_cast<const EdgeType*>(table) -
                                    schema.edge_types().data());
  });
  return positions;
}

}  // namespace

Status check_named(const NamedDeclaration& declaration) {
  if (!is_storable_name(declaration.name)) {
    return Error(ErrorCode::type_error,
                 "the name of an index or constraint must be UTF-8 without NUL, and not empty")
        .at(declaration.span);
  }
  if (declaration.is_plan()) return check_name_list(declaration, declaration.labels, "type", false);
  if (declaration.kind == NamedKind::lookup) {
    if (declaration.labels.empty() && declaration.properties.empty()) return Unit{};
    return named_error(declaration, "a lookup index has no labels or properties; remove them");
  }
  const bool may_be_composite = declaration.is_unique() || declaration.kind == NamedKind::range ||
                                declaration.kind == NamedKind::fulltext ||
                                declaration.is_merge_key();
  if (!declaration.combines_values() || !declaration.labels.empty()) {
    BRAID_TRY(check_name_list(declaration, declaration.labels,
                              declaration.is_edge ? "type" : "label",
                              is_search_index(declaration)));
  }
  BRAID_TRY(check_name_list(declaration, declaration.properties, "property", may_be_composite));
  if (const std::string problem = problem_of_embed(declaration); !problem.empty())
    return named_error(declaration, problem);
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
    std::string out = base::lower_case(name);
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

std::vector<const NamedDeclaration*> Schema::named_like(const NamedDeclaration& like) const {
  const auto* const found = named_by_subject_.find(subject_hash(like));
  return found == nullptr ? std::vector<const NamedDeclaration*>() : *found;
}

Status Schema::add_named(const NamedDeclaration& declaration) {
  BRAID_TRY(check_named(declaration));
  if (named(declaration.name) != nullptr)
    return named_error(declaration, declaration.is_plan()
                                        ? "it is declared twice; keep one"
                                        : "another index or constraint has this name; rename one");
  BRAID_ASSIGN(const auto tables, checked_tables(*this, declaration));
  for (std::size_t i = 0; i < tables.size() && declaration.computes_vectors(); ++i) {
    const std::string problem = problem_of_embed(declaration, node_types_[tables[i]]);
    if (!problem.empty()) return named_error(declaration, problem);
  }
  named_labels_ += label_count(declaration);
  named_members_ += tables.size() * declaration.properties.size();
  if (named_.size() == kNamedDeclarationsMax || named_members_ > kAttachedMembersMax ||
      named_labels_ * (node_types_.size() + edge_types_->size()) > kLabelTestsMax) {
    return named_error(declaration, "the schema has too many indexes and constraints; drop some",
                       ErrorCode::resource_limit);
  }
  document_.named.push_back(declaration);
  const NamedPointer added = document_.named.share(named_.size());
  named_.put(added->name, added.get());
  std::vector<const NamedDeclaration*> alike = named_like(*added);
  alike.push_back(added.get());
  named_by_subject_.put(subject_hash(*added), std::move(alike));
  if (is_only_a_name(declaration, *this)) return Unit{};
  for (const std::size_t table : tables) attach_to_table(added, own_table(added->is_edge, table));
  return Unit{};
}

Status Schema::drop_named(std::size_t position) {
  const NamedPointer gone = document_.named.share(position);
  BRAID_ASSIGN(const auto tables, checked_tables(*this, *gone));
  named_labels_ -= label_count(*gone);
  named_members_ -= tables.size() * gone->properties.size();
  named_.erase(gone->name);
  std::vector<const NamedDeclaration*> alike = named_like(*gone);
  std::erase(alike, gone.get());
  named_by_subject_.put(subject_hash(*gone), std::move(alike));
  document_.named.erase(position);
  if (is_only_a_name(*gone, *this)) return Unit{};
  for (const std::size_t table : tables) detach_from_table(gone, own_table(gone->is_edge, table));
  return Unit{};
}

Result<Schema> Schema::with_named(std::span<const std::size_t> dropped,
                                  const NamedList& added) const {
  Schema out = *this;
  for (std::size_t i = dropped.size(); i-- > 0;) BRAID_TRY(out.drop_named(dropped[i]));
  for (const NamedDeclaration& declaration : added) BRAID_TRY(out.add_named(declaration));
  return out;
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
  if (&before == &after || !after.has_named_value_constraints) return false;
  const std::size_t kept = before.named.difference_to(after.named).kept;
  const auto first_new = std::next(after.named.begin(), static_cast<std::ptrdiff_t>(kept));
  return std::any_of(first_new, after.named.end(), [&](const NamedPointer& declaration) {
    const auto is_same = [&](const NamedPointer& other) { return *other == *declaration; };
    return declaration->constrains_values() &&
           (std::ranges::none_of(before.named, is_same) ||
            !std::ranges::all_of(declaration->properties, is_same_property));
  });
}

}  // namespace braid::schema
