// SPDX-License-Identifier: Apache-2.0
// A refresh: it loads the inputs on the source branch, and applies the change of that branch to the
// target, as a cherry-pick does (docs/refresh.md).
// Threads: one. No other refresh and no cleanup may run meanwhile.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "braid/refresh.h"
#include "txn/load/adopted_loads.h"
#include "txn/load/bare_nodes.h"
#include "txn/load/refresh_plan.h"
#include "txn/load/unstored_version.h"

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
  /// The doubts of a proposal do not stop it, but become the warnings of its result.
  Status prepare(std::string_view target, std::vector<LoadSource> sources,
                 std::vector<LoadSource> requested, bool is_proposal);
  /// As answer(), for a change of the stored sources.
  Result<std::optional<MergeResult>> answer(const base::Digest& request);
  /// As prepare(), but it reads no input, and changes what is recorded about the source `name`.
  Status prepare(const std::string& name, const std::function<Status(write::Suppliers&)>& change);
  /// What commit() would do now.
  Result<MergeResult> preview(std::string_view target) const;
  /// RefreshReport::rows.
  Result<std::vector<RowDiff>> changed_rows() const;
  /// `target` is the branch of prepare(), or a new fork of it.
  Result<MergeResult> commit(std::string_view target, RevisionLock& lock);
  /// Stores the versions of the tables that were loaded before `horizon`, as the first refresh
  /// would, so that the commits of their loads can expire. It makes no commit on the branch.
  Status keep_loads(std::string_view branch, Position horizon);
  /// These two record the outcome for each source, except in a dry run. Only the names and options
  /// of the `inputs` are read.
  Status record_success(bool is_proposal) const;
  Status record_refusal(const Error& error, const std::vector<LoadSource>& inputs) const;
  /// Releases what no later refresh needs. Call it last, whatever has happened.
  Status release();

 private:
  using Planner = std::function<Result<std::optional<PlannedCommit>>(const history::CommitView&,
                                                                     const PlanContext&)>;

  Status check_may_commit(const write::Gateway& gateway, const manifest::Root& root,
                          std::string_view target) const;
  WriteOptions options_on(std::string_view target) const;
  Result<history::CommitView> head_of(std::string_view branch) const;
  Status commit_on_source(const Planner& plan);
  Status write_on_source(const commit::BuildFunction& build);
  Status edit_source(const write::SourceEdits& edits);
  /// Gives the source branch the rows and the schema of the commit.
  Status move_source_to(const history::Revision& commit);
  /// Removes the rows that only this source has supplied from the source branch.
  Status free_rows(std::uint64_t dropped);
  /// These two return false, and change nothing, if the rows of the source branch do not fit.
  Result<bool> adopt_schema(const std::shared_ptr<const schema::Catalog>& catalog);
  Result<bool> replay_on_source(const VersionChange& change, bool is_of_target = false);

  Result<bool> restore_versions();
  Result<bool> replay_load(const manifest::Root& root, const PastLoad& load);
  Status adopt_loads(const manifest::Root& root, const std::vector<AdoptedLoad>& adopted);
  Status restore_base(const history::CommitView& target);
  /// Makes the source branch a version, and returns whether that differs from the last one.
  Result<bool> close_base();
  Status load(const history::CommitView& target, std::vector<LoadSource> sources,
              std::vector<LoadSource> requested, const write::RefreshLoad::Settings& settings);
  void take_results(const write::RefreshLoad& rows);
  /// See RefreshLoad::Settings::rehearse.
  Result<bool> rehearse(const history::CommitView& target, const write::RefreshLoad& rows,
                        write::UnstoredLoad loaded);
  Status load_previous(const history::CommitView& target, const std::vector<LoadSource>& sources,
                       write::RefreshLoad::Settings settings);
  /// Deletes the rows, and stores the suppliers.
  Status close_version(const write::RowIds& leaving);
  /// Stores the claims of a closed version, and gives it its tag.
  Status keep_version(const history::Revision& version, const write::Claims& claims);
  /// `own` is the session of a manual refresh of the same sources, if one is pending.
  Result<MergePlan> plan(const history::CommitView& target, const std::optional<MergeSession>& own,
                         const PlanContext& context) const;
  bool is_own(const std::optional<MergeSession>& pending) const;
  Status check_unchanged(const history::CommitView& target) const;
  write::SourceOutcome outcome_now() const;
  write::SourceOutcomes read_outcomes() const;
  Status record(const write::SourceOutcomes& outcomes) const;

  const write::Writer& writer_;
  env::Mutex& revisions_;
  const LoadOptions& options_;
  const ProgressFunction& stages_;
  RefreshOptions settings_;
  history::Store store_;
  /// For the writes to the source branch.
  WriteOptions own_;
  std::int64_t began_ms_;
  SourceVersions versions_;
  BasePlan base_plan_;
  LoadsSeen loads_;
  bool adopts_ = false;
  /// Its conflicts wait for answers, which need its versions.
  bool is_pending_ = false;
  write::SupplyState state_;
  /// Before the inputs were loaded.
  write::SupplyState base_state_;
  write::RowIds leaving_;
  write::RowIds borrowed_;
  std::vector<Warning> doubts_;
  /// These two are by source.
  std::map<std::uint64_t, write::RowCounts> counts_;
  std::map<std::uint64_t, std::string> refused_doubts_;
  /// The sources that it drops. Their rows leave the version, and stay in the target.
  std::vector<std::uint64_t> dropped_;
  std::vector<std::string> names_;
  base::Digest request_{};
  history::Revision before_;
  /// Absent if the inputs say nothing new.
  history::Revision after_;
  bool is_rehearsed_ = false;
  /// It takes the place of `after_` as long as the new version is not stored.
  std::unique_ptr<UnstoredVersion> unstored_;
  /// The conflicts for which the new version was not stored.
  std::optional<MergeResult> refusal_;
};

}  // namespace braid::merge
