// SPDX-License-Identifier: Apache-2.0
// Says why a statement finds nothing in a schemaless graph, by querying it for pattern_probes().
//
// A warning follows only from queries that ran to their end on the statement's snapshot. These
// share a time limit, and a probe that is repeated for new versions of the graph takes a small
// share of the time at most. There is no warning under row rules, and such a caller never uses the
// cache.
// Threads: any.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "braid/cancellation.h"
#include "braid/query_types.h"
#include "query/plan/relation.h"

namespace braid::engine {

class CompiledQuery;
class SnapshotCore;

/// Whether there is no row, or one that may stand for no match, as a count of 0 does.
bool is_empty_answer(const algebra::Statement& statement, std::span<const Value::List> rows);

/// Requires: the caller may read the snapshot. None for a typed graph.
std::vector<Warning> explain_empty_answer(const SnapshotCore& snapshot,
                                          const algebra::Statement& statement,
                                          std::span<const datum::Datum> parameters,
                                          const std::optional<Cancellation>& cancellation = {});
/// The same for any caller, and for a statement that ran on the snapshot and changed nothing.
std::vector<Warning> explain_unmatched(const SnapshotCore& snapshot, const CompiledQuery& compiled,
                                       const Parameters& parameters);
/// Adds those warnings if this result of a transaction's statement is an empty answer.
void add_empty_answer_warnings(const SnapshotCore& snapshot, const CompiledQuery& compiled,
                               const Parameters& parameters, QueryResult& result);

}  // namespace braid::engine
