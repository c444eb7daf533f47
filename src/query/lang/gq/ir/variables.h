// SPDX-License-Identifier: Apache-2.0
// Variables and steps that range over one table or several.
// Layer: gq. Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/lang/gq/ir/query.h"
#include "storage/schema/schema.h"

namespace braid::ir {

using Tables = std::vector<TableId>;

/// Of a Variable or a Step.
template <class Owner>
Tables tables_of(const Owner& owner) {
  Tables out = owner.other_tables;
  out.insert(out.begin(), owner.table);
  return out;
}
/// Requires: at least one table.
template <class Owner>
void set_tables(Owner& owner, const Tables& tables) {
  owner.table = tables.front();
  owner.other_tables.assign(tables.begin() + 1, tables.end());
}

/// The node type with this name, or the types that implement this interface; ascending.
Tables node_tables(const schema::Schema& schema, std::string_view name);
/// All tables of the edge type; ascending.
Tables edge_tables(const schema::Schema& schema, const schema::EdgeType& type);
/// For messages: "Post or Comment".
std::string type_names(const schema::Schema& schema, const Tables& tables);

// The properties of a variable are numbered through all of its tables, in order.

/// The first property with this name.
std::optional<std::size_t> find_property(const schema::Schema& schema, const Variable& variable,
                                         std::string_view name);
/// nullptr if the number is too large.
const schema::Property* property_at(const schema::Schema& schema, const Variable& variable,
                                    std::size_t number);
/// Whether the tables that have a property of this name agree on the type of its values.
bool has_one_type(const schema::Schema& schema, const Variable& variable,
                  const schema::Property& property);

}  // namespace braid::ir
