// SPDX-License-Identifier: Apache-2.0
// Merge requests and protected branches (docs/user/versions/merge-requests.md).
//
// The writes use `key`, `actor` and `purpose` of their options. A function that takes the number of
// a request fails with `not_found` unless the caller may read both of its branches. A refusal is
// `precondition_failed` {reason}, with a reason of Blocker, "own_request", "base_moved" or
// "protected".
//
// Layer: data.
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/review_types.h"
#include "braid/warning.h"

namespace braid::review {

/// A refresh begins each doubt with these words, in the description or a comment of its request.
inline constexpr std::string_view kDoubtPrefix = "A refresh has proposed a doubtful version. ";

struct Proposal {
  /// Both are branches.
  std::string source;
  std::string target = "main";
  std::string title = {};
  std::string description = {};
  /// No condition of the target's protection lets its queue merge the request.
  bool needs_approval = false;
};

struct ReviewReceipt {
  std::uint64_t number = 0;
  /// Comment::id, or 0.
  std::uint64_t comment = 0;
  Receipt receipt = {};
};

struct UndoRequest {
  /// Of the undo on the new branch.
  MergeResult result = {};
  /// Empty and 0 if there is nothing to undo, or a conflict is unresolved. Nothing is created then.
  std::string branch = {};
  std::uint64_t number = 0;
};

struct ListOptions {
  /// Absent: all.
  std::optional<State> state = State::kOpen;
  /// Only requests with a lower number; 0: all.
  std::uint64_t before = 0;
  /// 0: all.
  std::uint64_t limit = 0;
  /// The actor that Assessment::needs_caller is about, unless the handle has one of its own.
  std::string actor = {};
};

struct CheckOptions {
  /// That of the intended merge.
  std::optional<Fence> fence = {};
  /// Whether to look for likely duplicates, and for names in the checks that no row has. Without
  /// it, the result has those that an earlier check of the same commits has found.
  bool warns = true;
};

/// A request, and for an open one what a list shows of it. A part is absent if it cannot be
/// determined.
struct Assessment {
  /// It has no description, and its reviews have no names.
  Request request;
  /// The number of rows that the source changes, under the caller's row rules.
  std::optional<std::uint64_t> size = {};
  /// These three summarise the result of check().
  std::optional<std::uint64_t> conflicts = {};
  /// The outcome of the first check that has not passed, if there is one.
  std::optional<CheckOutcome> checks = {};
  std::optional<bool> is_ready = {};
  /// The distinct values of Blocker::reason.
  std::vector<std::string> blockers = {};
  /// The caller may take the next step: approve it, merge it, or resolve its conflicts.
  std::optional<bool> needs_caller = {};
};

/// `already_exists` {request} if these branches have an open request.
Result<ReviewReceipt> open(Graph& graph, const Proposal& proposal,
                           const WriteOptions& options = {});
/// Runs Graph::undo() on a new branch of `options.branch`, and opens a request to merge that. A
/// retry with the same key completes the same steps. The strategy is kFail, kOurs or kTheirs. If an
/// open request reverts the same commit, it returns that one, with a plan and no receipt.
Result<UndoRequest> open_undo(Graph& graph, const Undo& what, const MergeOptions& options = {});
/// Newest first.
Result<std::vector<Request>> list(const Graph& graph, const ListOptions& options = {});
Result<Request> get(const Graph& graph, std::uint64_t number);
/// The changes from `request.base` to `request.commit`, under the caller's row rules.
/// `history_reclaimed` if cleanup has removed either.
Result<Changes> changes(const Graph& graph, const Request& request);
/// Oldest first. Under row rules, others' comments on hidden rows are omitted.
Result<std::vector<Comment>> comments(const Graph& graph, std::uint64_t number);

Result<ReviewReceipt> comment(Graph& graph, std::uint64_t number, std::string_view text,
                              const std::optional<RowName>& row = {},
                              const WriteOptions& options = {});
/// For the comment's author or an administrator. A verdict stays in force.
Result<ReviewReceipt> delete_comment(Graph& graph, std::uint64_t number, std::uint64_t id,
                                     const WriteOptions& options = {});
/// Replaces the actor's earlier verdict. `commit` must be the head of the source, and `base`, if
/// given, the merge base.
Result<ReviewReceipt> give_verdict(Graph& graph, std::uint64_t number, Verdict verdict,
                                   const CommitId& commit, std::string_view text = {},
                                   const WriteOptions& options = {},
                                   const std::optional<CommitId>& base = {});

/// Plans the merge and runs the checks. Writes nothing.
Result<Readiness> check(const Graph& graph, std::uint64_t number, const CheckOptions& options = {});
/// The requests of list(), with their assessments.
Result<std::vector<Assessment>> assess(const Graph& graph, const ListOptions& options = {});
/// Runs the checks and merges `commit`, which must be the head of the source. The target replaces
/// `options.branch`, and the strategy must be kFail. Conflicts are reported as by Graph::merge().
Result<MergeResult> merge(Graph& graph, std::uint64_t number, const CommitId& commit,
                          const MergeOptions& options = {});
/// Merges the target into the source, which replaces `options.branch`. Without conflicts, and with
/// one merge base, the verdicts move to the new commit. `commit`, if given, must be the head of the
/// source. The strategy is kFail, kOurs (the source wins) or kTheirs.
Result<MergeResult> update(Graph& graph, std::uint64_t number,
                           const std::optional<CommitId>& commit = {},
                           const MergeOptions& options = {});
/// Commits to `options.branch` the values that the rows have in its merge base with the target.
/// `not_found` {type, id} for a row that the branch has not changed; `constraint_violation`.
Result<MergeResult> discard(Graph& graph, const Discard& what, const WriteOptions& options);
/// Gives new rows of `options.branch` the ids of the target's rows for the same entities. Without
/// `pairs` and `all_edges`, the verdicts of their request move to the new commit.
Result<MergeResult> join(Graph& graph, const Join& what, const WriteOptions& options);
Result<ReviewReceipt> close(Graph& graph, std::uint64_t number, const WriteOptions& options = {});

/// What protect() sets. Everything else stays as it is. A new protection starts with one approval,
/// which must be independent, and no checks.
struct ProtectionChange {
  std::string branch = "main";
  std::optional<std::uint64_t> approvals = {};
  /// Each replaces the check of its name, or is added.
  std::vector<Check> checks = {};
  std::optional<bool> needs_independent = {};
  /// The names of checks or conditions.
  std::vector<std::string> dropped_checks = {};
  /// As `checks`. No condition has the name of a check.
  std::vector<Check> conditions = {};

  /// `before` is null for a branch without protection.
  Protection applied_to(const Protection* before) const;
};

/// From this commit on, only merge() commits to the branch. Errors of a query have the detail
/// `check`, as has `not_found` for a dropped check. `precondition_failed` if another call changes
/// the protection meanwhile.
Result<Receipt> protect(Graph& graph, const ProtectionChange& change,
                        const WriteOptions& options = {});
Result<Receipt> unprotect(Graph& graph, std::string_view branch, const WriteOptions& options = {});
/// Of the branches that the caller may read, by name. Under row rules, the queries are empty.
Result<std::vector<Protection>> protections(const Graph& graph);

/// Decides the submitted requests, oldest first, with the authority of their targets' protections.
/// Each function that submits a request calls it, so a program needs it only after a crash or when
/// a hold has ended. After an error, the remaining requests stay in the queue.
Status advance_queue(const Graph& graph);
/// Creates the branch from main unless it exists. From then on, it takes the merge of each of its
/// requests, unless it has moved meanwhile. It needs `branch_create`.
Status make_home_branch(Graph& graph, std::string_view branch, std::string_view actor);

}  // namespace braid::review
