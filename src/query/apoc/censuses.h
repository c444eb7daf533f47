// SPDX-License-Identifier: Apache-2.0
// The censuses of the snapshot (storage/index/census.h), with the statement's own changes on top.
// Both functions add the tables that they count to the read set.
// Layer: apoc. Threads: one.
#pragma once

#include "query/apoc/routine.h"
#include "storage/index/edge_census.h"

namespace braid::apoc {

Result<index::RowCensus::Pointer> count_rows(Routine& call, TableId table);
/// Requires: the schema has an edge type.
Result<index::EdgeCensus::Pointer> count_edges(Routine& call, const index::NameFilter& targets);

}  // namespace braid::apoc
