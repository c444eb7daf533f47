// SPDX-License-Identifier: Apache-2.0
// A refresh: it loads the inputs on the source branch, and applies the change of that branch to the
// target, as a cherry-pick does (docs/refresh.md).
// Threads: one. No other refresh and no cleanup may run meanwhile.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "braid/refresh.h"
#include "txn/merge/merge_plan.h"
#include "txn/merge/refresh_history.h"

namespace braid::merge {

class Refresh {
 public:
  /// All arguments outlive it. `revisions` is the mutex of the graph's RevisionLock.
  Refresh(const write::Writer& writer, env::Mutex& revisions, const LoadOptions& options,
          const ProgressFunction& stages);

  /// The result of an earlier run with the same key. Otherwise it checks that the load may commit
  /// on `target`, and leaves the sources unread.
  Result<std::optional<MergeResult>> answer(std::string_view target,
                                            std::vector<LoadSource>& sources,
                                            std::vector<LoadSource>& requested) const;
  /// Writes what the inputs say now to the source branch. `requested`: see write::commit_load().
  Status prepare(std::string_view target, std::vector<LoadSource> sources,
                 std::vector<LoadSource> requested);
  /// What commit() would do now.
  Result<MergeResult> preview(std::string_view target) const;
  /// `target` is the branch of prepare(), or a new fork of it.
  Result<MergeResult> commit(std::string_view target, RevisionLock& lock);
  /// Releases what no later refresh needs. Call it last, whatever has happened.
  Status release() const;

 private:
  using Planner = std::function<Result<std::optional<PlannedCommit>>(const history::CommitView&,
                                                                     const PlanContext&)>;

  WriteOptions options_on(std::string_view target) const;
  Result<history::CommitView> head_of(std::string_view branch) const;
  Status commit_on_source(const Planner& plan);
  /// Gives the source branch the rows and the schema of the commit.
  Status move_source_to(const history::Revision& commit);
  /// These two return false, and change nothing, if the rows of the source branch do not fit.
  Result<bool> adopt_schema(const std::shared_ptr<const schema::Catalog>& catalog);
  Result<bool> replay_on_source(const VersionChange& change, bool is_of_target = false);

  Result<bool> restore_versions(const history::CommitView& target);
  Result<bool> replay_load(const manifest::Root& root, const PastLoad& load);
  /// False if a load that may have one of the sources cannot be adopted.
  Result<bool> adopt_loads(const history::CommitView& target, std::span<const LoadSource> sources);
  Status restore_base(const history::CommitView& target, std::span<const LoadSource> sources);
  Status load(const history::CommitView& target, std::vector<LoadSource> sources,
              std::vector<LoadSource> requested, const write::RefreshLoad::Settings& settings);
  Status load_previous(const history::CommitView& target, const std::vector<LoadSource>& sources,
                       write::RefreshLoad::Settings settings);
  /// Deletes the rows, and stores the suppliers.
  Status close_version(const write::RowIds& leaving);
  /// Stores the claims of a closed version, and gives it its tag.
  Status keep_version(const history::Revision& version, const write::Claims& claims);
  Result<MergePlan> plan(const history::CommitView& target, const PlanContext& context) const;
  Status check_unchanged(const history::CommitView& target) const;

  const write::Writer& writer_;
  env::Mutex& revisions_;
  const LoadOptions& options_;
  const ProgressFunction& stages_;
  RefreshOptions settings_;
  history::Store store_;
  /// For the writes to the source branch.
  WriteOptions own_;
  SourceVersions versions_;
  BasePlan base_plan_;
  LoadsSeen loads_;
  bool adopts_ = false;
  write::SupplyState state_;
  /// Before the inputs were loaded.
  write::SupplyState base_state_;
  write::RowIds leaving_;
  write::RowIds borrowed_;
  base::Digest request_{};
  history::Revision before_;
  /// Absent if the inputs say nothing new.
  history::Revision after_;
};

}  // namespace braid::merge
