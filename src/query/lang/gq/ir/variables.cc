// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/variables.h"

#include <algorithm>

#include "query/lang/gq/ir/type_predicates.h"

namespace braid::ir {

Tables node_tables(const schema::Schema& schema, std::string_view name) {
  if (const schema::NodeType* const type = schema.node_type(name)) return {type->id};
  Tables out;
  for (const schema::NodeType& type : schema.node_types()) {
    if (std::ranges::find(type.interfaces, name) != type.interfaces.end()) out.push_back(type.id);
  }
  std::sort(out.begin(), out.end());
  return out;
}

Tables edge_tables(const schema::Schema& schema, const schema::EdgeType& type) {
  Tables out;
  for (const schema::EdgeType& table : schema.tables_of(type)) out.push_back(table.id);
  std::sort(out.begin(), out.end());
  return out;
}

std::string type_names(const schema::Schema& schema, const Tables& tables) {
  std::vector<std::string_view> seen;
  std::string out;
  for (const TableId table : tables) {
    const std::string_view name = record_type(schema, table)->name;
    if (std::ranges::find(seen, name) != seen.end()) continue;
    out.append(seen.empty() ? "" : " or ").append(name);
    seen.push_back(name);
  }
  return out;
}

std::optional<std::size_t> find_property(const schema::Schema& schema, const Variable& variable,
                                         std::string_view name) {
  std::size_t first = 0;
  for (const TableId table : tables_of(variable)) {
    const schema::RecordType& type = *record_type(schema, table);
    if (const auto index = type.property_index(name)) return first + *index;
    first += type.properties.size();
  }
  return std::nullopt;
}

const schema::Property* property_at(const schema::Schema& schema, const Variable& variable,
                                    std::size_t number) {
  for (const TableId table : tables_of(variable)) {
    const std::vector<schema::Property>& properties = record_type(schema, table)->properties;
    if (number < properties.size()) return &properties[number];
    number -= properties.size();
  }
  return nullptr;
}

bool has_one_type(const schema::Schema& schema, const Variable& variable,
                  const schema::Property& property) {
  return std::ranges::all_of(variable.other_tables, [&](TableId table) {
    const schema::Property* const other = record_type(schema, table)->property(property.name);
    return other == nullptr || type_of_values(other->type) == type_of_values(property.type);
  });
}

}  // namespace braid::ir
