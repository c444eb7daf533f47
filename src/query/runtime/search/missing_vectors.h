// SPDX-License-Identifier: Apache-2.0
// A vector search covers the nodes whose texts have no computed vector yet. It computes the vectors
// of up to one batch of them for itself, and fails if there are more.
// Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <vector>

#include "query/runtime/context.h"
#include "storage/search/field.h"

namespace braid::runtime {

using MissingVectors = std::map<table::RowNumber, std::vector<float>>;

/// Of the committed rows that `field` covers, which has the length of the vectors. Empty if the
/// schema does not compute the property, or if the search may be partial. Requires: the table is
/// numbered.
Result<MissingVectors> compute_missing_vectors(Context& context, TableReader& table,
                                               const search::Field& field);

}  // namespace braid::runtime
