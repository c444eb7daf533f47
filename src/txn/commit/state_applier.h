// SPDX-License-Identifier: Apache-2.0
// Applies published groups to the state, off the acknowledgement path: until then readers find
// their effects in the root's overlay.
//
// Invariants
//   C5  Groups are applied in order of position, each whole, only after they were published (S2).
// Threads: add() by the sequencer's leader; the rest by any thread.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "base/env/failpoints.h"
#include "base/env/mutex.h"
#include "base/env/worker.h"
#include "storage/manifest/root.h"
#include "storage/state/state.h"

namespace braid::commit {

/// One published group.
struct PublishedGroup {
  Position last;
  base::Digest hash{};
  std::uint64_t records = 0;
  /// Without branch records: one of a branch that moves in many groups is written once for many of
  /// them.
  std::vector<state::StateWrite> writes;
  /// In any order, and perhaps several times.
  std::vector<BranchIncarnation> moved;
  /// As they are after it.
  manifest::BranchMap branches;
  manifest::Counters counters;
  std::vector<state::BulkWrite> bulk = {};

  /// Of keys and values.
  std::uint64_t bytes() const;
};

class StateApplier {
 public:
  /// What is applied in one turn takes about as long as a client works on a change of its own,
  /// since whoever comes back from a sync meanwhile may stand in line for this processor.
  static constexpr std::uint64_t kTurnWritesMin = 64;

  /// Told, by one thread at a time, of what was applied.
  using Told = std::function<void(const std::vector<state::StateWrite>& writes)>;
  StateApplier(state::State& state, manifest::RootHolder& roots, env::Workers& workers,
               env::Failpoints& failpoints, Told told = nullptr,
               std::uint64_t turn_writes_min = kTurnWritesMin);
  ~StateApplier();

  void add(PublishedGroup group) BRAID_EXCLUDES(mutex_);
  /// Records that are published and not applied.
  std::uint64_t lag_records() const { return lag_records_.load(std::memory_order_relaxed); }
  /// Bytes of their effects.
  std::uint64_t lag_bytes() const { return lag_bytes_.load(std::memory_order_relaxed); }
  /// Runs `work` while nothing is applied: the state stands still at its position.
  void while_paused(const std::function<void()>& work) BRAID_EXCLUDES(apply_mutex_);
  /// Applies everything that is waiting, on the calling thread.
  Status drain() BRAID_EXCLUDES(mutex_, apply_mutex_);
  /// Why the last attempt failed, if it did.
  std::optional<Error> last_error() const BRAID_EXCLUDES(mutex_);
  /// Stops the background job; what waits stays unapplied.
  void stop();

 private:
  env::NextStep step();
  /// Applies one batch of groups; false when nothing waits.
  Result<bool> apply_some() BRAID_EXCLUDES(mutex_, apply_mutex_);
  /// The next groups, as one.
  void take_some() noexcept BRAID_REQUIRES(apply_mutex_) BRAID_EXCLUDES(mutex_);

  state::State& state_;
  manifest::RootHolder& roots_;
  env::Failpoints& failpoints_;
  const Told told_;
  const std::uint64_t turn_writes_min_;
  env::Mutex apply_mutex_;  // one applier at a time; taken before mutex_
  /// Groups that are being applied, as one; empty when none are.
  PublishedGroup in_flight_ BRAID_GUARDED_BY(apply_mutex_);
  /// What they counted for when they were added.
  std::uint64_t in_flight_bytes_ BRAID_GUARDED_BY(apply_mutex_) = 0;
  mutable env::Mutex mutex_;
  std::deque<PublishedGroup> waiting_ BRAID_GUARDED_BY(mutex_);
  std::atomic<std::uint64_t> lag_records_{0};
  std::atomic<std::uint64_t> lag_bytes_{0};
  bool scheduled_ BRAID_GUARDED_BY(mutex_) = false;
  bool gathering_ BRAID_GUARDED_BY(mutex_) = false;
  /// The last group that had gathered when the job began to apply them, a part in each step.
  Position round_end_ BRAID_GUARDED_BY(mutex_);
  std::optional<Error> last_error_ BRAID_GUARDED_BY(mutex_);
  std::unique_ptr<env::Job> job_;
};

}  // namespace braid::commit
