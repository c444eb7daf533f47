// SPDX-License-Identifier: Apache-2.0
// Runs the branch statements of .gq through the branch, merge and diff operations of a graph.
// Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "braid/graph.h"

namespace braid::engine {

class GraphCore;

bool is_branch_statement(std::string_view text, Language language);

// Both require is_branch_statement(). They see the current heads of all branches.

/// `branch`: the default target. `bad_request` for a statement that writes.
Result<QueryResult> query_branch_statement(const Graph& graph, std::string_view text,
                                           const Parameters& parameters, const std::string& branch,
                                           const QueryOptions& options);
/// `merge_conflicts` for a merge with conflicts.
Result<StatementResult> execute_branch_statement(GraphCore& core, std::string_view text,
                                                 const Parameters& parameters,
                                                 const MutateOptions& options);

// These are shared with Cypher's procedures.

Value text_cell(const std::string& text);
const char* merge_outcome_name(MergeResult::Outcome outcome);
QueryResult diff_rows(Diff diff);

}  // namespace braid::engine
