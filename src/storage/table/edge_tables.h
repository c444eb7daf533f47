// SPDX-License-Identifier: Apache-2.0
// Edge types that join several pairs of node types, and so have several tables.
// Threads: pure functions.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "storage/schema/schema.h"
#include "storage/table/row_source.h"

namespace braid::table {

using NodeExists = std::function<Result<bool>(TableId nodes, std::string_view id)>;

/// The table for an edge, chosen by the types in which its endpoints exist. `edge.type` is a table
/// of the edge type whose endpoint types are right wherever they are not `unknown`.
/// Errors: `constraint_violation` if no table fits; `type_error` with `remedy` if several do.
Result<const schema::EdgeType*> choose_edge_table(const schema::Schema& schema,
                                                  const RowWrite& edge, UnknownEndpoints unknown,
                                                  const NodeExists& exists,
                                                  std::string_view remedy);

/// The tables of the edge type that have the source type of `edge`. @card limits their sum.
std::vector<const schema::EdgeType*> tables_with_same_source(const schema::Schema& schema,
                                                             const schema::EdgeType& edge);

}  // namespace braid::table
