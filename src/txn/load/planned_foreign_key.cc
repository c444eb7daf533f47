// SPDX-License-Identifier: Apache-2.0
#include "txn/load/planned_foreign_key.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/mapping/type_lookup.h"

namespace braid::write {
namespace {

const schema::EdgeType* table_of_reference(const schema::Schema& schema,
                                           const PlannedReference& reference) {
  if (schema.is_schemaless()) return &schema.edge_types().front();
  const auto is_missing = [&](const std::string& name) {
    return !reference.owner->type->property_index(name);
  };
  if (reference.target == nullptr || std::ranges::any_of(reference.properties, is_missing))
    return nullptr;
  std::pair ends(reference.owner->type, reference.target->type);
  if (reference.is_reversed) std::swap(ends.first, ends.second);
  return tabular::find_edge_table(schema, reference.name, ends.first->name, ends.second->name);
}

void describe_reference_target(const PlannedRows& load, const schema::NamedDeclaration& plan,
                               PlannedReference& reference) {
  const NodeKind& target = *reference.target;
  if (const auto* const clause = schema::find_clause(&plan, "target", reference.name))
    reference.column = std::make_shared<TargetColumn>(target, clause->arguments[1], load.limits);
  if (target.type->key.size() != 1) return;
  const std::size_t key = target.type->key.front().property;
  reference.has_guessed_key = columnar::is_integer(target.type->properties[key].type.kind) &&
                              schema::guess_of(schema::find_plan(load.plan, false, target.label),
                                               *target.type, key) == schema::Guess::kType;
}

Status add_planned_references(PlannedRows& load, const table::Image& image, NodeKinds& kinds,
                              const schema::NamedDeclaration& plan,
                              std::vector<PlannedReference>& references) {
  const schema::Schema& schema = image.schema();
  for (const auto& [word, arguments] : plan.clauses) {
    if (word != "reference") continue;
    PlannedReference each{arguments[0], kinds.find(plan.labels.front()), kinds.find(arguments[1])};
    if (each.owner == nullptr) continue;
    each.properties = properties_of(*each.owner->type, std::span(arguments).subspan(2));
    if (const auto* const split = schema::find_clause(&plan, "split", arguments[2]))
      each.separator = split->arguments[1].front();
    each.is_reversed = schema::find_clause(&plan, "reverse", each.name) != nullptr;
    each.is_new = schema::find_clause(schema.named(plan.name), word, each.name) == nullptr;
    each.table = table_of_reference(schema, each);
    if (each.table != nullptr) {
      describe_reference_target(load, plan, each);
      if (!schema.is_schemaless()) each.name = each.table->name;
      BRAID_ASSIGN(each.is_first_load, load.is_first_load(image, each.table->id));
      references.push_back(std::move(each));
    } else if (load.rows.types().contains(each.owner->type) && load.given.empty()) {
      BRAID_TRY(
          load.warn({"not_a_foreign_key",
                     fmt::format("the column gives no edges, because the schema lacks it or "
                                 "\"edge {}: {} -> {}\"; correct the reference in \"{}\"",
                                 each.name, each.is_reversed ? arguments[1] : each.owner->label,
                                 each.is_reversed ? each.owner->label : arguments[1], plan.name),
                     "", 0, arguments[2]}));
    }
  }
  return Unit{};
}

}  // namespace

std::vector<std::string> PlannedReference::keys_in(const RowFields& node,
                                                   const RowFields* fallback) const {
  std::vector<std::string> keys;
  const Value* value = nullptr;
  for (const std::string& property : properties) {
    value = node.find(property);
    if (value == nullptr && fallback != nullptr) value = fallback->find(property);
    keys.push_back(key_text_of(value));
  }
  if (keys.size() > 1) {
    keys = {joined_key(keys)};
  } else if (value != nullptr && value->is<Value::List>()) {
    keys.clear();
    for (const Value& each : *value->as<Value::List>()) keys.push_back(key_text_of(&each));
  } else if (separator != 0) {
    const std::vector<std::string_view> parts = tabular::split_keys(keys.front(), separator);
    keys = std::vector<std::string>(parts.begin(), parts.end());
  }
  std::erase(keys, "");
  return keys;
}

bool PlannedReference::is_list(const RowFields& node) const {
  const Value* const value = node.find(properties.front());
  return separator != 0 || (value != nullptr && value->is<Value::List>());
}

Result<std::vector<PlannedReference>> resolve_references(PlannedRows& load,
                                                         const table::Image& image,
                                                         NodeKinds& kinds) {
  std::vector<PlannedReference> references;
  for (const schema::NamedDeclaration& plan : load.plan)
    BRAID_TRY(add_planned_references(load, image, kinds, plan, references));
  return references;
}

}  // namespace braid::write
