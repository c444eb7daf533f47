// SPDX-License-Identifier: Apache-2.0
// What labels and edge types mean in a typed graph.
// Layer: plan. Threads: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/schema/schema.h"

namespace braid::algebra {

/// A node's labels are its type and the interfaces that the type implements.
bool has_label(const schema::NodeType& type, std::string_view label);

/// Without case and underscores.
std::string loose_name(std::string_view name);
/// The tables of an edge type, one for each pair of node types that it joins. If no type has this
/// exact name, case and underscores are ignored, so that `WORKS_AT` finds `WorksAt`.
std::vector<const schema::EdgeType*> edge_tables(const schema::Schema& schema,
                                                 std::string_view type);
/// The name of the edge type that a table belongs to.
std::string_view declared_name(const schema::EdgeType& table);

}  // namespace braid::algebra
