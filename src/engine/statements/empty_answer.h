// SPDX-License-Identifier: Apache-2.0
// Says why a statement finds nothing in a schemaless graph, by querying it for pattern_probes().
//
// Invariants
//   E1  A warning follows only from queries that ran to their end on the statement's snapshot.
//   E2  The queries of one statement share a time limit. A probe that is repeated for new versions
//       of the graph takes a small share of the time at most.
//   E3  There is no warning under row rules, and such a caller never uses the cache.
// Threads: any.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "braid/cancellation.h"
#include "query/plan/relation.h"

namespace braid::engine {

class SnapshotCore;

/// Whether the only row of a result may stand for no match, as a count of 0 does.
bool is_empty_summary(const algebra::Statement& statement, std::span<const Value> row);

/// Requires: the caller may read the snapshot. None for a typed graph.
std::vector<std::string> explain_empty_answer(const SnapshotCore& snapshot,
                                              const algebra::Statement& statement,
                                              std::span<const datum::Datum> parameters,
                                              const std::optional<Cancellation>& cancellation = {});

}  // namespace braid::engine
