// SPDX-License-Identifier: Apache-2.0
// A command in a transaction. Its call is a rehearsal (txn/write/rehearsal.h). If it stays alone,
// the commit performs it, with the permissions and the replay identity that it has outside a
// transaction. Otherwise its domain operations are committed with the other steps.
// Threads: one at a time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/statements/procedures/command_run.h"

namespace braid::engine {

class StagedCommand {
 public:
  /// `options` has the key of the commit.
  StagedCommand(GraphCore& core, std::shared_ptr<const CompiledQuery> compiled,
                const QueryText& query, Parameters parameters, MutateOptions options);

  bool may_share() const { return command_of(*compiled_).may_share; }
  /// Those of the call, with the limits of a later request.
  MutateOptions options_within(const MutateOptions& later) const;
  bool takes_leases() const { return command_.takes_leases; }
  QueryText query() const { return {text_, options_.name, Language::kCypher}; }
  const Parameters& parameters() const { return parameters_; }
  /// An estimate.
  std::uint64_t bytes() const;

  /// Changes nothing, unless the command commits batches.
  Result<QueryResult> stage_alone();
  // These need stage_alone().
  /// The latest state at the call.
  const std::shared_ptr<const SnapshotCore>& head() const { return head_; }
  /// False for a dry run, and for a claim that has found nothing.
  bool needs_commit() const { return needs_commit_; }
  /// Whether it has already committed a batch.
  bool has_committed() const { return batches_ && batches_->commit; }
  /// Authorises the caller of `options`. `read_set_changed` if the rows would now be others.
  Result<Receipt> commit_alone(const MutateOptions& options);
  /// After commit_alone() has found its key used: whether a retry gets the rows of the call.
  bool has_returned_stored_rows(const MutateOptions& options);

  /// Stages operations() in the area, under the limits of `options`. After an earlier run,
  /// `read_set_changed` unless the rows and operations are the same. After an error, the area may
  /// hold some of them.
  Result<QueryResult> stage_in(StagingArea& area, const MutateOptions& options);
  const std::vector<write::Rehearsal::Operation>& operations() const {
    return rehearsal_->promised();
  }

 private:
  /// Makes the latest rehearsal binding, if it has the rows that the client has seen.
  Status accept(const QueryResult& result);
  Status rehearse_again(const MutateOptions& later);

  GraphCore& core_;
  std::shared_ptr<const CompiledQuery> compiled_;
  const std::string text_;
  const Parameters parameters_;
  const MutateOptions options_;
  std::shared_ptr<write::Rehearsal> rehearsal_;
  /// Of the rows that the client has seen.
  std::optional<base::Hash128> shown_;

  BoundCommand command_;

  // Of stage_alone().
  std::shared_ptr<const SnapshotCore> head_;
  std::string stored_rows_;
  std::optional<Receipt> batches_;
  bool needs_commit_ = true;
  bool has_only_operations_ = false;
  /// Whether the performance compares all of the result itself.
  bool is_compared_ = false;
};

}  // namespace braid::engine
