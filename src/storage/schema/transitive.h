// SPDX-License-Identifier: Apache-2.0
// The annotation @transitive. It is stored among the uninterpreted annotations, so releases that do
// not know it can open the graph.
// Threads: pure functions.
#pragma once

#include <algorithm>
#include <span>

#include "storage/schema/schema.h"

namespace braid::schema {

inline bool is_transitive(const EdgeType& edge) {
  return std::ranges::any_of(edge.notes.unknown_annotations, [](const Annotation& annotation) {
    return annotation.name.text == "transitive";
  });
}

/// The first table of the edge type, if `tables` are exactly the tables of one transitive type.
inline const EdgeType* transitive_type(const Schema& schema, std::span<const TableId> tables) {
  if (tables.empty()) return nullptr;
  const EdgeType& edge = *schema.edge_type(tables.front());
  if (!is_transitive(edge) || tables.size() != edge.table_count) return nullptr;
  for (const TableId table : tables) {
    if (schema.edge_type(table)->first_table != edge.first_table) return nullptr;
  }
  return &schema.edge_types()[edge.first_table];
}

}  // namespace braid::schema
