// SPDX-License-Identifier: Apache-2.0
#include "txn/load/source_schema.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/value/convert.h"
#include "storage/schema/default_value.h"
#include "storage/schema/evolution.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/parser.h"
#include "storage/schema/printer.h"
#include "storage/table/change_set.h"

namespace braid::merge {
namespace {

/// A property of an interface may be a key of any type, so only the names count.
std::set<std::string> key_names_in(const schema::Declaration& declaration) {
  std::set<std::string> names;
  std::visit(
      [&](const auto& type) {
        for (const schema::PropertyDeclaration& property : type.properties) {
          for (const schema::Annotation& annotation : property.annotations) {
            if (annotation.name.text == "key") names.insert(property.name.text);
          }
        }
        if constexpr (requires { type.constraints; }) {
          for (const schema::Constraint& constraint : type.constraints) {
            if (constraint.kind != schema::ConstraintKind::key) continue;
            for (const auto& member : constraint.members) names.insert(member.name.text);
          }
        }
      },
      declaration);
  return names;
}

template <class Type>
void drop_constraints(Type& type, const std::set<std::string>& keys) {
  for (schema::PropertyDeclaration& property : type.properties) {
    std::erase_if(property.annotations, [](const schema::Annotation& annotation) {
      const std::string& name = annotation.name.text;
      return name == "unique" || name == "index" || name == "range" || name == "check";
    });
    if (!keys.contains(property.name.text) &&
        std::ranges::none_of(property.annotations, schema::is_default))
      property.type.nullable = true;
  }
  if constexpr (requires { type.constraints; }) {
    std::erase_if(type.constraints, [](const schema::Constraint& constraint) {
      return constraint.kind != schema::ConstraintKind::key;
    });
  }
  if constexpr (requires { type.card; }) type.card.reset();
}

schema::Document without_constraints(const schema::Document& document) {
  std::set<std::string> shared_keys;
  bool has_interfaces = false;
  for (const schema::Declaration& declaration : document.declarations) {
    shared_keys.merge(key_names_in(declaration));
    has_interfaces =
        has_interfaces || std::holds_alternative<schema::InterfaceDeclaration>(declaration);
  }
  schema::Document out;
  out.is_schemaless = document.is_schemaless;
  for (schema::Declaration declaration : document.declarations) {
    const std::set<std::string> keys = has_interfaces ? shared_keys : key_names_in(declaration);
    std::visit([&](auto& type) { drop_constraints(type, keys); }, declaration);
    out.declarations.push_back(std::move(declaration));
  }
  for (const schema::NamedDeclaration& declaration : document.named) {
    if (declaration.is_plan() || declaration.computes_vectors()) out.named.push_back(declaration);
  }
  return out;
}

}  // namespace

Result<std::shared_ptr<const schema::Catalog>> source_catalog(
    const std::shared_ptr<const schema::Catalog>& target, std::uint64_t next_id) {
  BRAID_ASSIGN(schema::Schema types,
               schema::resolve(without_constraints(target->schema().document())));
  schema::StableIds ids = target->ids();
  ids.next_id = std::max(ids.next_id, next_id);
  BRAID_ASSIGN(schema::Catalog made, schema::Catalog::make(std::move(types), ids));
  return std::make_shared<const schema::Catalog>(std::move(made));
}

Result<std::string> source_schema_text(std::string_view target) {
  BRAID_ASSIGN(const schema::Document document, schema::parse(target));
  return schema::print(without_constraints(document));
}

bool keeps_rows(const schema::Schema& before, const schema::Schema& after) {
  if (before.is_schemaless() != after.is_schemaless()) return false;
  return std::ranges::all_of(schema::types_of(after), [&](schema::TypeRef type) {
    const schema::RecordType* const was = table::type_of(before, type->id);
    if (was == nullptr) return true;
    return schema::keeps_ids(*was, *type.record, after) &&
           std::ranges::all_of(type->properties, [&](const schema::Property& property) {
             const schema::Property* const earlier = was->property(property.id);
             return earlier == nullptr || columnar::is_readable_as(earlier->type, property.type);
           });
  });
}

}  // namespace braid::merge
