// SPDX-License-Identifier: Apache-2.0
// Builds the QuadIndex of a snapshot, from all its rows or from the index of another snapshot.
// Layer: sparql. Threads: any.
#pragma once

#include <map>
#include <set>
#include <string>

#include "query/datum/budget.h"
#include "query/lang/sparql/rdf/mapping.h"
#include "query/lang/sparql/rdf/quad_index.h"

namespace braid::rdf {

using RowIds = std::map<TableId, std::set<std::string>>;

/// Null if the index would take more than half of the memory limit.
Result<QuadIndexPointer> build_index(const Mapping& mapping, datum::Budget& budget);

/// Reads only the `changed` rows. Null if the index must be built from all rows instead.
/// Requires: `other` has the same schema and row rules, and no other stored row differs.
Result<QuadIndexPointer> derive_index(const QuadIndex& other, RowIds changed,
                                      const Mapping& mapping, datum::Budget& budget);

}  // namespace braid::rdf
