// SPDX-License-Identifier: Apache-2.0
#include "engine/core/row_security/bound_rules.h"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/row_security/rule_fit.h"
#include "txn/history/branches.h"

namespace braid::engine {
namespace {

/// The tables that have had the name in any schema. A merge may give a type another id, so tables
/// that share any other name with one of these are included. `names` gains those names.
std::set<TableId> tables_ever_named(std::set<std::string>& names,
                                    const manifest::Catalogs& catalogs) {
  std::set<TableId> tables;
  for (bool has_grown = true; has_grown;) {
    const std::size_t known = names.size() + tables.size();
    for (const auto& [position, version] : catalogs.versions()) {
      if (version->keeps_types()) continue;
      for (const schema::TypeRef type : schema::types_of(version->catalog->schema())) {
        if (type->is_schemaless || (!names.contains(type->name) && !tables.contains(type->id)))
          continue;
        names.insert(type->name);
        tables.insert(type->id);
      }
    }
    has_grown = names.size() + tables.size() > known;
  }
  return tables;
}

/// A conversion turns the further labels of a node into interfaces, and their rules must stay.
std::set<TableId> tables_ever_implementing(const std::string& name,
                                           const manifest::Catalogs& catalogs) {
  std::set<std::string> names;
  for (const auto& [position, version] : catalogs.versions()) {
    if (version->keeps_types()) continue;
    for (const schema::NodeType& type : version->catalog->schema().node_types()) {
      if (std::ranges::count(type.interfaces, name) > 0) names.insert(type.name);
    }
  }
  return tables_ever_named(names, catalogs);
}

/// Whether renames have given one of the rule's names another meaning than it has on `main`.
bool has_swapped_name(const RowCondition& condition, schema::TypeRef type,
                      const schema::Schema& on_main) {
  const schema::RecordType* const same = table::type_of(on_main, type->id);
  if (type->is_schemaless || same == nullptr) return false;
  const bool has_name = type.is_edge ? on_main.edge_type(type->name) != nullptr
                                     : on_main.node_type(type->name) != nullptr;
  if (has_name && same->name != type->name) return true;
  return std::ranges::any_of(condition.properties(), [&](const std::string& name) {
    const auto here = type->property_index(name);
    const auto there = same->property_index(name);
    if (!here || !there) return !here;
    const PropertyId used = type->properties[*here].id;
    const PropertyId meant = same->properties[*there].id;
    return used != meant && (type->property(meant) != nullptr || same->property(used) != nullptr);
  });
}

}  // namespace

Result<BoundRules> bind_row_rules(const RowPolicy& policy, const schema::Schema& schema,
                                  const manifest::Root& present) {
  BRAID_ASSIGN(const auto* const main_branch, history::find_branch(present, manifest::kMainBranch));
  const schema::Schema& on_main = present.catalogs->schema_at(main_branch->catalog);
  BoundRules bound;
  for (const RowPolicy::Rule& rule : policy.rules) {
    std::set<std::string> names{rule.type};
    const std::set<TableId> tables = tables_ever_named(names, *present.catalogs);
    const std::set<TableId> implementing = tables_ever_implementing(rule.type, *present.catalogs);
    if (tables.empty() && implementing.empty() && !schema.is_schemaless()) {
      return Error(ErrorCode::denied, "a row rule names a type that this graph has never had")
          .with("type", rule.type)
          .with("remedy", "correct the policy");
    }
    for (const schema::TypeRef type : schema::types_of(schema)) {
      const bool is_label = type->is_schemaless || implementing.contains(type->id);
      if (!is_label && !tables.contains(type->id)) continue;
      auto& conditions = bound[type->id][is_label ? rule.type : type->name];
      if (type->is_schemaless) {  // the type may have been renamed after a conversion
        for (const std::string& name : names) bound[type->id].try_emplace(name);
      }
      if (!applies_to(rule, type)) continue;
      auto condition = RowCondition::compile(rule, policy.parameters, schema, type);
      if (condition && !has_swapped_name(*condition, type, on_main))
        conditions.push_back(*std::move(condition));
    }
  }
  return bound;
}

Result<std::vector<std::shared_ptr<const schema::Catalog>>> all_catalogs(const Graph& graph) {
  BRAID_ASSIGN(GraphCore* const core, Permit(graph).core({need::all_branches()}));
  BRAID_ASSIGN(const auto present, core->root());
  std::vector<std::shared_ptr<const schema::Catalog>> all;
  for (const auto& [position, version] : present->catalogs->versions()) {
    if (!version->keeps_types()) all.push_back(version->catalog);
  }
  return all;
}

}  // namespace braid::engine
