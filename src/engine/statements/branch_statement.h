// SPDX-License-Identifier: Apache-2.0
// Runs the branch statements of .gq through the branch, merge and diff operations of a graph.
// Threads: any.
#pragma once

#include <optional>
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

// Shared with Cypher's braid.branch.* procedures.

Value text_cell(const std::string& text);
Value commit_cell(const std::optional<CommitId>& commit);
Value changes_cell(const MergeResult& plan);
/// The unresolved ones.
Value conflicts_cell(const MergeResult& plan);
/// Warns of the increments that the merge may have lost, and repeats its own warnings.
StatementResult with_merge_warnings(StatementResult done, const MergeResult& merged);
const char* merge_outcome_name(MergeResult::Outcome outcome);
Result<QueryResult> branch_rows(const Graph& graph);
QueryResult diff_rows(Diff diff);
Status check_no_conflicts(const MergeResult& merged, std::string remedy);
/// Without `from`, it deletes the branch. Returns one row of `kind`, `branch` and `commit`.
Result<StatementResult> create_or_delete_branch(Graph& graph, const std::string& name,
                                                const std::optional<std::string>& from,
                                                const MutateOptions& options);

}  // namespace braid::engine
