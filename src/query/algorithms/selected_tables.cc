// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/selected_tables.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "base/util/similar_name.h"
#include "query/plan/names.h"

namespace braid::algorithms {
namespace {

using KnownNames = std::set<std::string_view>;

Error unknown_name(const std::string& option, std::string_view problem, std::string_view name,
                   const KnownNames& known) {
  const Error error =
      datum::invalid_argument(fmt::format("{} `{}`", problem, name)).with("option", option);
  return base::suggesting(error, name, known, std::identity{});
}

Result<std::vector<TableId>> select_node_tables(const schema::Schema& schema,
                                                const Options& options) {
  const bool takes_all = !options.labels || schema.is_schemaless();
  std::vector<TableId> tables;
  KnownNames known;
  for (const schema::NodeType& type : schema.node_types()) {
    known.insert(type.name);
    known.insert(type.interfaces.begin(), type.interfaces.end());
    const auto matches = [&](const std::string& label) { return algebra::has_label(type, label); };
    if (takes_all || std::ranges::any_of(*options.labels, matches)) tables.push_back(type.id);
  }
  if (takes_all) return tables;
  for (const std::string& label : *options.labels) {
    if (known.contains(label)) continue;
    return unknown_name("labels", "the schema has no node type or implemented interface", label,
                        known);
  }
  return tables;
}

Result<std::set<TableId>> select_edge_tables(const schema::Schema& schema, const Options& options) {
  std::set<TableId> tables;
  KnownNames known;
  for (const schema::EdgeType& type : schema.edge_types()) {
    known.insert(algebra::declared_name(type));
    tables.insert(type.id);
  }
  if (!options.types || (schema.is_schemaless() && !options.types->empty())) return tables;
  tables.clear();
  for (const std::string& name : *options.types) {
    const auto types = algebra::edge_tables(schema, name);
    if (types.empty()) return unknown_name("types", "the schema has no edge type", name, known);
    for (const schema::EdgeType* type : types) tables.insert(type->id);
  }
  return tables;
}

}  // namespace

Result<SelectedTables> select_tables(const schema::Schema& schema, const Options& options) {
  SelectedTables selected;
  BRAID_ASSIGN(selected.nodes, select_node_tables(schema, options));
  BRAID_ASSIGN(const std::set<TableId> edges, select_edge_tables(schema, options));
  const auto has_nodes = [&](std::size_t position) {
    return std::ranges::count(selected.nodes, schema.node_types()[position].id) > 0;
  };
  for (const TableId table : edges) {
    const schema::EdgeType& type = *schema.edge_type(table);
    if (has_nodes(type.from) && has_nodes(type.to)) selected.edges.push_back(table);
  }
  return selected;
}

}  // namespace braid::algorithms
