// SPDX-License-Identifier: Apache-2.0
// Ends the staged writes whose owners are gone: of an earlier process, or of this one where the log
// or the disk failed them. What was confirmed is published with every check of the committer, as
// its owner would have; the rest is rolled back. Runs in the background; whoever comes with the key
// of such a write has it ended first, and nobody else waits (docs/decisions/0013).
//
// Invariants
//   G12 Only writes without a living owner are touched. The graph's lock proves that those of
//       earlier processes have none.
// Threads: any, for every public function; one write is ended at a time.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/env/env.h"
#include "base/env/failpoints.h"
#include "base/env/mutex.h"
#include "braid/graph_types.h"
#include "storage/fragments/fragment_store.h"
#include "storage/manifest/root.h"
#include "txn/commit/intent_change.h"
#include "txn/commit/sequencer.h"
#include "txn/history/store.h"

namespace braid::write {

class IntentRecovery {
 public:
  /// Keeps the files of present intents from being swept. Requires: a root is published; what is
  /// given outlives this.
  IntentRecovery(const history::Store& store, env::Failpoints& failpoints);
  ~IntentRecovery();
  /// From here on, in the background.
  void start(commit::Sequencer& sequencer);

  /// Whether another may use the key of this batch, once what a dead owner left of it has ended.
  /// `busy` {operation_id} while its owner lives, or where it cannot be ended now; `corrupt`
  /// {operation_id} if its records are damaged.
  Status free_key(const base::Digest& batch_id) BRAID_EXCLUDES(ending_, mutex_);
  /// Ends all that have no owner. If some stay: `no_space` if any waits for room, else the first
  /// error.
  Status end_all() BRAID_EXCLUDES(ending_, mutex_);
  /// Ends what is left, if it can, and starts no more.
  void stop();

  /// Whether the intent is there still, as far as readers see.
  bool is_under_way(const Ulid& operation) const;
  /// Its owner, of this process, cannot end it. Requires: its files are kept.
  void leave(const Ulid& operation) BRAID_EXCLUDES(mutex_);

 private:
  using Holds = std::map<Ulid, fragments::FragmentStore::Operation>;

  env::NextStep step();
  /// If need be: from then on the root shows all that is in the log.
  Status recover_log();
  /// Those without an owner that are under way; lets go of the files of those that have ended.
  Result<std::vector<manifest::Intent>> dead() BRAID_EXCLUDES(mutex_);
  /// The one of them that reserves the key of this batch. `busy` {operation_id}: another does.
  Result<std::optional<manifest::Intent>> left_with(const base::Digest& batch_id)
      BRAID_EXCLUDES(mutex_);
  Status end(const manifest::Intent& intent) BRAID_REQUIRES(ending_) BRAID_EXCLUDES(mutex_);
  /// Publishes it, or rolls it back if the graph or its files have changed too much.
  /// `read_set_changed`: it is taken over, and what was written meanwhile is to be looked at.
  Status roll_forward(const manifest::Intent& intent) BRAID_REQUIRES(ending_);
  Status roll_back(const manifest::Intent& intent, commit::FoundWrite found, std::string reason)
      BRAID_REQUIRES(ending_);
  Status take(const manifest::Intent& intent, commit::IntentStep step) BRAID_REQUIRES(ending_);

  const history::Store& store_;
  env::Failpoints& failpoints_;
  /// Asked directly: a graph that is being closed has no root for others.
  const manifest::RootHolder& roots_;
  commit::Sequencer* sequencer_ = nullptr;  // from the start on
  /// One is ended at a time; taken before mutex_.
  env::Mutex ending_;
  /// The epochs of those that were taken over here and could not be published yet.
  std::map<Ulid, std::uint64_t> taken_ BRAID_GUARDED_BY(ending_);
  env::Mutex mutex_;
  /// Those without an owner: all others that are under way have one in this process.
  Holds holds_ BRAID_GUARDED_BY(mutex_);
  /// How often the log may have come to hold more of these writes than the root shows: with each
  /// that was left, and each step here of unknown outcome. And how often it had when it was last
  /// recovered.
  std::atomic<std::uint64_t> doubts_{0};
  std::atomic<std::uint64_t> settled_doubts_{0};
  std::unique_ptr<env::Job> job_;
};

}  // namespace braid::write
