// SPDX-License-Identifier: Apache-2.0
// Converts AddNode and AddEdge to rows of a typed or schemaless graph.
// Errors: `type_error` for an unknown name or a value that does not fit; `bad_request`.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "braid/operations.h"
#include "braid/result.h"
#include "storage/schema/schema.h"
#include "storage/table/change_set.h"
#include "storage/table/edge_tables.h"
#include "storage/table/row_source.h"

namespace braid::write {

using table::NodeExists;

/// All node tables, then all edge tables.
std::vector<const schema::RecordType*> all_tables(const schema::Schema& schema);
/// The type that has the node; null if none does. `bad_request` if several do.
Result<const schema::NodeType*> find_node_table(const schema::Schema& schema, const NodeId& node,
                                                const NodeExists& exists);
/// The tables of an edge type, or of all if it is empty, that join the types of the endpoints.
Result<std::vector<const schema::EdgeType*>> edge_tables_between(const schema::Schema& schema,
                                                                 std::string_view type,
                                                                 const NodeId& from,
                                                                 const NodeId& to);
/// Adds the detail `row`, unless the error has it or reports damage.
Error at_row(const Error& error, std::size_t ordinal);
/// `bad_request` for an id that nodes of several types have.
Error ambiguous_node(std::string_view id);

/// The caller sets `fresh_id` and `ordinal`.
Result<table::RowWrite> row_of(const schema::Schema& schema, const AddNode& node);
/// Also `constraint_violation` if an endpoint does not exist.
Result<table::RowWrite> row_of(const schema::Schema& schema, const AddEdge& edge,
                               const NodeExists& exists);

/// Completes a schemaless result of row_of(): adds the labels and properties of `stored`, if it is
/// given, and removes null properties. `key_conflict` if an edge would change its type.
Status merge_schemaless(table::RowWrite& row, const table::RowImage* stored);

}  // namespace braid::write
