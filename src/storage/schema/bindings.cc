// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/bindings.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "storage/schema/column_names.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/named_rules.h"

namespace braid::schema {
namespace {

bool has_all_properties(const KeyColumns& columns) {
  return columns.type->is_schemaless ||
         std::ranges::all_of(columns.key, [&](const std::string& name) {
           return columns.type->property(name) != nullptr;
         });
}

/// The result is empty if the plan does not have the type of the column.
std::string planned_type_of(const NamedDeclaration* plan, const std::string& column) {
  const LoadClause* const clause = find_clause(plan, "column", column);
  return clause == nullptr ? "" : clause->arguments[1];
}

const EdgeType* table_of_reference(const Schema& schema, const Reference& reference) {
  if (reference.target == nullptr || !has_all_properties(reference.column) ||
      !has_all_properties(reference.referred))
    return nullptr;
  std::pair ends(reference.owner->type->position, reference.target->type->position);
  if (reference.is_reversed) std::swap(ends.first, ends.second);
  for (const RecordType* const table : tables_with_label(schema, true, reference.name)) {
    const auto* const edges = static_cast<const EdgeType*>(table);
    if (std::pair(edges->from, edges->to) == ends) return edges;
  }
  return nullptr;
}

bool is_guessed_integer_key(const NamedList& plan, const NodeKind& kind) {
  if (kind.type->key.size() != 1) return false;
  const std::size_t key = kind.type->key.front().property;
  return columnar::is_integer(kind.type->properties[key].type.kind) &&
         guess_of(find_plan(plan, false, kind.label), *kind.type, key) == Guess::kType;
}

}  // namespace

bool has_unique_key(const NamedDeclaration* plan) {
  const auto key = arguments_of(plan, "key");
  return !key.empty() && !std::ranges::equal(key, arguments_of(plan, "not_unique"));
}

std::vector<std::string> properties_of(const RecordType& type,
                                       std::span<const std::string> columns) {
  std::vector<std::string> names(columns.begin(), columns.end());
  std::optional<PropertyFinder> finder;
  for (std::string& name : names) {
    if (type.is_schemaless || std::ranges::count(kPlanEndpoints, name) > 0) continue;
    if (type.property_index(name)) continue;
    if (!finder) finder.emplace(type);
    if (const auto index = finder->find(name)) name = type.properties[*index].name;
  }
  return names;
}

Bindings::Bindings(const Schema& schema, const NamedList& plan) {
  for (const NamedDeclaration& each : plan) {
    if (each.is_plan() && !each.is_edge) add_kind(schema, plan, each.labels.front());
    for (const auto& [word, arguments] : each.clauses) {
      if (word != "reference") continue;
      add_kind(schema, plan, arguments[1]);
      add_reference(schema, plan, each, arguments);
    }
  }
  // All labels share one set of ids, so only one of them can do without a prefix.
  bool needs_prefix = false;
  for (auto& [label, kind] : kinds_) {
    if (!schema.is_schemaless() || kind.key.empty() || kind.is_prefixed || kind.has_branch_prefix)
      continue;
    kind.has_branch_prefix = std::exchange(needs_prefix, true);
  }
}

void Bindings::add_kind(const Schema& schema, const NamedList& plan, const std::string& label) {
  const NodeType* const type =
      schema.is_schemaless() ? &schema.node_types().front() : schema.node_type(label);
  if (type == nullptr || kinds_.contains(label)) return;
  const NamedDeclaration* const own = find_plan(plan, false, label);
  NodeKind kind{{label, type}};
  if (!type->is_keyed()) kind.key = properties_of(*type, arguments_of(own, "key"));
  kind.is_unique = !kind.key.empty() && has_unique_key(own);
  for (const std::string& name : kind.key) {
    properties_.insert(name);
    kind.key_types.push_back(type->is_schemaless ? planned_type_of(own, name) : "");
  }
  const auto space = arguments_of(own, "id_space");
  kind.prefix = (space.empty() ? inferred_space(label) : space.front()) + ':';
  kind.is_prefixed = !space.empty();
  kind.has_branch_prefix = find_clause(own, "branch_prefix") != nullptr;
  kind.number = static_cast<std::uint32_t>(kinds_.size() + 1);
  kinds_.emplace(label, std::move(kind));
}

void Bindings::add_reference(const Schema& schema, const NamedList& plan,
                             const NamedDeclaration& owner,
                             std::span<const std::string> arguments) {
  Reference made{arguments[0], nullptr, find(owner.labels.front()), find(arguments[1])};
  if (made.owner == nullptr) return;
  const NodeType& type = *made.owner->type;
  made.is_reversed = find_clause(&owner, "reverse", made.name) != nullptr;
  made.column = {made.owner->label, &type, properties_of(type, arguments.subspan(2))};
  if (const LoadClause* const split = find_clause(&owner, "split", arguments[2]))
    made.column.separator = split->arguments[1].front();
  made.referred.label = arguments[1];
  if (made.target != nullptr) made.referred = static_cast<const KeyColumns&>(*made.target);
  const LoadClause* const target = find_clause(&owner, "target", made.name);
  if (target != nullptr && made.target != nullptr)
    made.referred.key = properties_of(*made.target->type, std::span(target->arguments).subspan(1));
  made.table = table_of_reference(schema, made);
  if (made.table == nullptr) {
    unresolved_.push_back(std::move(made));
    return;
  }
  if (!type.is_schemaless) made.name = made.table->name;
  const std::string& first = made.column.key.front();
  const std::string planned = planned_type_of(&owner, first);
  made.column.may_be_list =
      made.column.separator != 0 ||
      (type.is_schemaless ? planned.ends_with("[]") || planned == "any"
                          : type.property(first)->type.shape == columnar::Shape::list ||
                                type.property(first)->type.kind == columnar::ScalarKind::json);
  made.has_guessed_key = is_guessed_integer_key(plan, *made.target);
  const Reference& added = references_.emplace_back(std::move(made));
  for (const KeyColumns* const columns : {&added.column, &added.referred})
    properties_.insert(columns->key.begin(), columns->key.end());
  kinds_.at(added.owner->label).references.push_back(&added);
}

const NodeKind* Bindings::find(std::string_view label) const {
  const auto found = kinds_.find(label);
  return found == kinds_.end() ? nullptr : &found->second;
}

bool Bindings::has(const Reference& other) const {
  const NodeKind* const owner = find(other.owner->label);
  return owner != nullptr &&
         std::ranges::count(owner->references, other.name, &Reference::name) > 0;
}

void Schema::CachedBindings::reset() {
  const std::unique_ptr<const Bindings> owned(made.exchange(nullptr));
}

const Bindings& Schema::bindings() const {
  const Bindings* known = bindings_.made.load();
  if (known != nullptr) return *known;
  auto made = std::make_unique<const Bindings>(*this, plan_of(*this));
  return bindings_.made.compare_exchange_strong(known, made.get()) ? *made.release() : *known;
}

}  // namespace braid::schema
