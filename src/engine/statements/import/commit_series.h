// SPDX-License-Identifier: Apache-2.0
// The commits of one statement with IN TRANSACTIONS, and the idempotency keys that let a retry
// continue after them. KEY holds a marker, which is a receipt without a commit. KEY/1, KEY/2, ...
// hold the steps, and KEY/end says that the statement has finished. The digest of a step covers its
// rows, so a retry that forms other batches is refused.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "txn/write/write_operation.h"

namespace braid::engine {

class GraphCore;
class SnapshotCore;

class CommitSeries {
 public:
  /// `digest` is that of the statement. Without a key in the options, it makes one.
  CommitSeries(GraphCore& core, MutateOptions options, const base::Digest& digest);

  /// Whether the key is in use.
  bool has_begun() const;
  /// Stores the first marker, and returns it.
  Result<Receipt> begin();
  /// Whether an earlier attempt has finished. If so, total() is its result.
  Result<bool> replay_finished();
  /// Moves to the next key.
  void advance();
  /// Commits the current step. `content` identifies it. Without a plan, it stores a marker.
  Result<Receipt> commit(std::string_view content, write::WriteRequest request = {});
  /// Stores the last marker. `returned` is as in WriteRequest::Plan.
  Status finish(std::function<std::string()> returned = {});
  /// After finish(): the records of the last step and of the last marker.
  Position last_step() const { return last_step_; }
  Position end() const { return total_->position; }

  /// The branch as it was when the marker was stored. Errors: `history_reclaimed`.
  Result<std::shared_ptr<const SnapshotCore>> snapshot_at(const Receipt& marker) const;

  /// Those of the current step.
  MutateOptions& options() { return options_; }
  /// The receipt of the last commit, with the counts of all.
  Receipt total() const;
  /// Adds what a client needs in order to continue.
  Error interrupted(const Error& error) const;

 private:
  void add(const Receipt& receipt);

  GraphCore& core_;
  MutateOptions options_;
  const std::string key_;
  base::Digest digest_;
  std::uint64_t step_ = 0;
  std::uint64_t commits_ = 0;
  std::optional<Receipt> total_;
  Position last_step_;
};

}  // namespace braid::engine
