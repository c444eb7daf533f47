// SPDX-License-Identifier: Apache-2.0
// Commits what a merge, revert, cherry-pick or schema change has planned on a snapshot. If a
// concurrent commit changes something that the plan read, it plans again.
// Threads: any, under the RevisionLock of the graph.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "braid/merge.h"
#include "txn/history/branches.h"
#include "txn/merge/draft.h"
#include "txn/merge/revision_lock.h"
#include "txn/merge/streamed_rows.h"
#include "txn/write/writer.h"

namespace braid::merge {

class BulkMerge;

/// A write that was made in another graph. It brings its own marks.
struct ReceivedWrite {
  /// It is absent for an idle write. Otherwise there is a commit, even without a change.
  std::optional<CommitId> id = {};
  std::string surface = {};
  std::int64_t authored_ms = 0;
  /// The pseudonym of the author whom the sender names, if that is not the actor.
  std::string author = {};
};

struct PlannedCommit {
  FinishedRows rows = {};
  /// Null if the schema stays.
  std::shared_ptr<const schema::Catalog> catalog = nullptr;
  /// If set, it produces the rows at the commit, and `rows` is empty.
  std::shared_ptr<BulkMerge> bulk = nullptr;
  std::optional<commit::MergeSource> merge = {};
  std::vector<DomainRequest> operations = {};
  /// If the lock was released: whether the plan still fits the ancestry of the target's new head.
  std::function<Result<bool>(const history::CommitView& head)> fits_head = {};
  /// Whether it also fits the footprints of the writes that have reached the target since.
  std::function<Result<bool>(const history::CommitView& head)> fits_writes = {};
  /// It receives the totals of `bulk`, and is stored for a retry.
  MergeResult* result = nullptr;
  /// Keeps alive the merge bases that `bulk` reads.
  std::shared_ptr<const void> bases = nullptr;
  /// The new schema is that of main, which a new branch would get too, so it needs no permission.
  bool inherits_schema = false;
  std::vector<commit::JoinedRow> joined = {};
  /// If set, it produces the rows at the commit, and `rows` has only further reads.
  std::shared_ptr<StreamedRows> migration = nullptr;
  std::vector<table::Mark> marks = {};
  /// The `trace_id` of its batch.
  std::optional<std::string> trace = {};
  std::optional<ReceivedWrite> received = {};
};

/// Plans on the head of the target branch. Nullopt: nothing is to be written.
using Planner =
    std::function<Result<std::optional<PlannedCommit>>(const history::CommitView& target)>;

/// The head of a branch at `root`.
Result<history::CommitView> head_view(const history::Store& store,
                                      std::shared_ptr<const manifest::Root> root,
                                      std::string_view branch);

/// Asks Caller::check_schema. `caller` may be null.
Status check_callers_schema(const Caller* caller, const schema::Catalog& before,
                            const schema::Catalog& after);

/// Returns the receipt, which may be a replayed one; nullopt if the planner wrote nothing.
/// `operations` are part of the request, and are decided before those of the plan. `lock` is
/// needed if the planner may release it.
Result<std::optional<Receipt>> commit_revision(const write::Gateway& gateway,
                                               const base::Digest& request,
                                               const WriteOptions& options, const Planner& plan,
                                               RevisionLock* lock = nullptr,
                                               std::span<const DomainRequest> operations = {});

}  // namespace braid::merge
