// SPDX-License-Identifier: Apache-2.0
// Schemas are merged table by table. The tables of one edge type form a *group* of slots, which
// must end up with one declaration.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "txn/merge/type_definition.h"

namespace braid::merge {

/// TypeDefinition::interface_pairs. `type_slots` has the slot of each node type.
std::vector<DeclaredPair> declared_interface_pairs(const schema::Schema& schema,
                                                   const schema::EdgeType& edge,
                                                   const std::vector<std::size_t>& type_slots);

/// Sets TypeSlot::group and each side's `interface_pairs`. `type_slots` has the slot of each member
/// of schema::types_of().
void group_edge_tables(std::vector<TypeSlot>& slots, const Sides<const schema::Schema*>& schemas,
                       const Sides<std::vector<std::size_t>>& type_slots);

std::vector<std::size_t> slots_in_group(const std::vector<TypeSlot>& slots, std::size_t group);

/// Gives a table that only some sides have the merged definition of its group. Adds an empty table
/// where one side's edge type joins an interface that the other side's node type implements.
void complete_edge_groups(std::vector<TypeSlot>& slots);

/// "Person -> Message, Person -> Forum". `side`: as for type_text().
std::string pairs_text(const std::vector<TypeSlot>& slots, std::size_t group,
                       std::optional<Side> side);

}  // namespace braid::merge
