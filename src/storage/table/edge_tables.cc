// SPDX-License-Identifier: Apache-2.0
#include "storage/table/edge_tables.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "storage/table/validators.h"

namespace braid::table {
namespace {

using EdgeTables = std::vector<const schema::EdgeType*>;

/// Keeps the tables in whose source type, or target type, the edge's endpoint exists.
Status keep_tables_with_endpoint(const schema::Schema& schema, const RowWrite& edge, bool is_source,
                                 const NodeExists& exists, EdgeTables& tables) {
  const auto end = is_source ? &schema::EdgeType::from : &schema::EdgeType::to;
  const std::string& id = is_source ? edge.src : edge.dst;
  std::vector<std::size_t> types;
  for (const schema::EdgeType* table : tables) {
    if (std::ranges::count(types, table->*end) == 0) types.push_back(table->*end);
  }
  if (types.size() == 1) return Unit{};  // validate_image() checks that the node exists
  for (const std::size_t type : types) {
    BRAID_ASSIGN(const bool is_present, exists(schema.node_types()[type].id, id));
    if (!is_present) std::erase_if(tables, [&](const auto* table) { return table->*end == type; });
  }
  if (!tables.empty()) return Unit{};
  std::vector<std::string_view> names;
  names.reserve(types.size());
  for (const std::size_t type : types) names.push_back(schema.node_types()[type].name);
  return row_error(
             ErrorCode::constraint_violation,
             fmt::format("there is no {} \"{}\" for the edge {} to {}", fmt::join(names, " or "),
                         id, edge.type->name, is_source ? "leave" : "reach"),
             *edge.type, edge.ordinal, edge.id.value_or(edge.fresh_id))
      .with("constraint", "endpoint")
      .with("field", is_source ? "from" : "to")
      .with("value", id);
}

}  // namespace

Result<const schema::EdgeType*> choose_edge_table(const schema::Schema& schema,
                                                  const RowWrite& edge, UnknownEndpoints unknown,
                                                  const NodeExists& exists,
                                                  std::string_view remedy) {
  const schema::EdgeType& given = *schema.edge_type(edge.type->id);
  EdgeTables tables;
  for (const schema::EdgeType& table : schema.tables_of(given)) {
    if ((unknown.source || table.from == given.from) && (unknown.target || table.to == given.to))
      tables.push_back(&table);
  }
  for (const bool is_source : {true, false})
    BRAID_TRY(keep_tables_with_endpoint(schema, edge, is_source, exists, tables));
  if (tables.size() == 1) return tables.front();
  const bool is_source = tables[0]->from != tables[1]->from;
  const auto name_in = [&](const schema::EdgeType* table) {
    return schema.node_types()[is_source ? table->from : table->to].name;
  };
  const std::string& id = is_source ? edge.src : edge.dst;
  return row_error(
             ErrorCode::type_error,
             fmt::format("the {} of the {} edge is ambiguous: both {} and {} have a node \"{}\"",
                         is_source ? "source" : "target", given.name, name_in(tables[0]),
                         name_in(tables[1]), id),
             given, edge.ordinal, edge.id.value_or(edge.fresh_id))
      .with("field", is_source ? "from" : "to")
      .with("value", id)
      .with("remedy", std::string(remedy));
}

std::vector<const schema::EdgeType*> tables_with_same_source(const schema::Schema& schema,
                                                             const schema::EdgeType& edge) {
  EdgeTables tables;
  for (const schema::EdgeType& table : schema.tables_of(edge)) {
    if (table.from == edge.from) tables.push_back(&table);
  }
  return tables;
}

}  // namespace braid::table
