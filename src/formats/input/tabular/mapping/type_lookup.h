// SPDX-License-Identifier: Apache-2.0
// Finds the types that an option, a label or a file name refers to.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "storage/schema/schema.h"

namespace braid::tabular {

/// By exact name, then by description, then by match key, then as a plural. Returns nullptr if no
/// type or more than one fits.
const schema::NodeType* find_node_type(const schema::Schema& schema, std::string_view name);
const schema::EdgeType* find_edge_type(const schema::Schema& schema, std::string_view name);
const schema::EdgeType* find_edge_table(const schema::Schema& schema, std::string_view name,
                                        std::string_view from, std::string_view to);
/// Also accepts "Person-ID" and "person_id".
const schema::NodeType* find_type_of_ids(const schema::Schema& schema, std::string_view name);

/// A node type and an edge type may have the same name.
struct NamedTypes {
  const schema::NodeType* node = nullptr;
  const schema::EdgeType* edge = nullptr;
  /// From a file name such as Person_likes_Post.csv, or from options.
  const schema::NodeType* from = nullptr;
  const schema::NodeType* to = nullptr;

  bool empty() const { return node == nullptr && edge == nullptr; }
};

NamedTypes find_types(const schema::Schema& schema, std::string_view name);
NamedTypes types_of_file(const schema::Schema& schema, std::string_view path);
/// "did you mean ...?", or a list of the types.
std::string suggest_type(const schema::Schema& schema, std::string_view name);

}  // namespace braid::tabular
