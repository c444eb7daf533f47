// SPDX-License-Identifier: Apache-2.0
// The sequencer: the one place where order is made. Decides each change in arrival order on the
// image that includes everything decided before it, appends a group as one frame with one sync,
// publishes one root, acknowledges each (docs/architecture.md).
//
// There is no sequencer thread. Each client decides its own change, one at a time under the mutex,
// into the group that is open; the one that finds nobody appending closes that group and appends
// it, while others decide theirs into the next. Those rest on a group in flight: if it fails, they
// are decided again (C10). Whoever appends goes on while many wait and then hands over to one of
// them.
//
// Invariants
//   C6  A change is acknowledged only after its group is durable and its root published.
//   C7  A failed append publishes nothing of its group; one refused change leaves the others alone.
//   C8  An idempotency key is applied at most once: it is looked up again here, in-group members
//       included, after the last moment at which another could have used it.
//   C9  After the log said `done` nothing can fail: what publishing needs is built before, and
//       memory that runs out while deciding or leading ends the process.
//   C10 Whatever was decided on a group that did not come to be as it was decided, is decided
//       again before it is appended or answered.
//   C14 While a barrier stands, nobody but its owner gets in line with a change that it stops. It
//       stops changes of its own branch only. On each branch, barriers and those whom they stop go
//       on in order of arrival.
//   C15 Followers can see a group only after the root of this process shows it: nobody sees less
//       here than elsewhere.
//   C17 Nobody is refused for a recovery that began before they were in line.
//   C22 A change that is older than the memory of recent writes is judged by the log: a group
//       that failed is no conflict.
// A change is built again here only if its build was quick and little was written since.
// Threads: commit() from any number of threads; close() once.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/env/bell.h"
#include "base/env/env.h"
#include "base/env/failpoints.h"
#include "base/env/mutex.h"
#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "txn/commit/branch_change.h"
#include "txn/commit/change_source.h"
#include "txn/commit/checkpoint.h"
#include "txn/commit/intent_change.h"
#include "txn/commit/prepared_change.h"
#include "txn/commit/promise.h"
#include "txn/commit/recent_writes.h"
#include "txn/commit/replay.h"
#include "txn/commit/state_applier.h"

namespace braid::commit {

struct SequencerOptions {
  /// Batches that may wait in line, and as many at a barrier; then `busy`.
  std::uint32_t queue_batches_max = 4'096;
  /// How long one waits at a barrier (BarrierOwner); then `busy`.
  std::int64_t barrier_wait_ns = 10'000'000'000;
  /// Records the state may lag behind the log; then `busy`.
  std::uint32_t state_lag_records_max = 65'536;
  /// Bytes of effects that wait to be applied; then `busy`.
  std::uint64_t state_lag_bytes_max = std::uint64_t{256} << 20;
  std::uint32_t group_batches_max = 1'024;
  std::uint64_t group_bytes_max = std::uint64_t{4} << 20;
};

/// What the sequencer works on; all outlive it.
struct SequencerParts {
  env::Env& env;
  log::CommitLog& log;
  manifest::RootHolder& roots;
  const LogChangeSource& changes;
  const table::FragmentSource& fragments;
  StateApplier& applier;
  env::Failpoints& failpoints;
  DomainSet domains = {};
  /// If set, this is called before each append. It durably stamps the current format, so that older
  /// versions refuse the graph. An error refuses the group.
  std::function<Status()> stamp_format = {};
  std::shared_ptr<IdCounters> counters = std::make_shared<IdCounters>();
};

/// Decides who gives up after SequencerOptions::barrier_wait_ns.
enum class BarrierOwner : std::uint8_t {
  kBulk,       ///< those whom it stops, unless they have an intent
  kStatement,  ///< of those, only who have no Patience or prepare a multi-graph transaction
  kCallsOut,   ///< everybody: the owner runs a procedure, which may be the very one that waits
};

struct BarrierOptions {
  BarrierOwner owner = BarrierOwner::kBulk;
  /// Otherwise it stops who shares a key with the owner, or writes a table of its footprint.
  bool is_whole_branch = false;
};

class GroupDecision;
struct ErasureRequest;

class Sequencer {
 public:
  /// Requires: a root is published whose position is the log's tail.
  Sequencer(const SequencerParts& parts, const SequencerOptions& options);

  /// `busy` while the state lags too far behind the log. A write that has an intent was admitted
  /// with it: neither that, nor a full line, nor a barrier makes it throw its files away.
  Status admit() const;

  /// Blocks until the change is durable and visible, or refused. Errors: `busy`, `unavailable`
  /// (closed, or the log fails), those of reading the log (C22), whatever deciding finds
  /// (`idempotency_conflict`, `precondition_failed`, `stale_version`, `stale_fence`,
  /// `read_set_changed`, `not_found` for the branch, those of building again), `no_space`,
  /// `fenced`, `outcome_unknown` {batch_id, key}. Of the change, its batch is left after.
  Result<Outcome> commit(PreparedChange&& change) BRAID_EXCLUDES(mutex_);

  /// As commit(), of folds or floors, which change no content. Blocks until readers of the newest
  /// root see them. Errors: `read_set_changed` {member}: others changed the layers meanwhile;
  /// those of commit() for what may fail on the way.
  Status publish_layers(LayersRequest request) BRAID_EXCLUDES(mutex_);

  /// As commit(), of the word that a copy of the state was made; returns where its record is.
  /// Errors: those of commit() for what may fail on the way.
  Result<Position> record_checkpoint(const Checkpoint& checkpoint) BRAID_EXCLUDES(mutex_);
  /// The same for any record that changes neither heads nor state.
  Result<Position> record_note(const log::RecordDraft& note) BRAID_EXCLUDES(mutex_);

  /// As commit(), of a branch that is to come or go. Errors: `already_exists`, `not_found` for the
  /// branch or what it is to be forked from, `history_reclaimed`, `idempotency_conflict`; those of
  /// commit() for what may fail on the way.
  Result<BranchOutcome> change_branch(BranchRequest request) BRAID_EXCLUDES(mutex_);

  /// As commit(), of a step of a staged write's intent; returns where its record is. If the key
  /// that it is to reserve was used before, that answer. Errors: `busy` {operation_id} if another
  /// staged write reserves the key, `idempotency_conflict`, `fenced`; those of commit() for what
  /// may fail on the way.
  Result<Outcome> take_step(IntentRequest request) BRAID_EXCLUDES(mutex_);

  /// These two give the answer of commit() and change_branch() on the newest root, without the
  /// check for conflicts, and append nothing. What a commit assigns is kUnassigned. Unless it
  /// `decides_operations`, only their scopes are checked, and the receipt has no results.
  Result<Outcome> rehearse(const PreparedChange& change, bool decides_operations) const;
  Result<BranchOutcome> rehearse(BranchRequest request) const;
  const std::shared_ptr<IdCounters>& counters() const { return parts_.counters; }

  /// Waits for the queued requests, then runs `work` while new requests wait. `work` may call only
  /// record_erasure(). Callers must not overlap.
  Status while_paused(const std::function<Status()>& work) BRAID_EXCLUDES(mutex_);
  /// Appends the records of an erasure as one group. Transactions that were prepared earlier are
  /// then refused with `read_set_changed`. Errors: those of commit().
  Status record_erasure(std::shared_ptr<const ErasureRequest> request) BRAID_EXCLUDES(mutex_);

  class Barrier;
  /// The barriers of one branch, and a nullptr for each change that they stop, in order of arrival.
  /// Only a barrier that is first stands.
  using BarrierQueue = std::list<const Barrier*>;
  /// Keeps others from disturbing one change, as long as it lives; before the sequencer's end.
  class Barrier {
   public:
    Barrier(Sequencer& sequencer, const PreparedChange& owner, const BarrierOptions& options);
    ~Barrier();
    Barrier(const Barrier&) = delete;
    Barrier& operator=(const Barrier&) = delete;

   private:
    friend class Sequencer;
    /// Whether a change of its branch has to wait.
    bool stops(const PreparedChange& change) const;
    bool is_for(const PreparedChange& change) const;
    bool is_waited_out_by(const PreparedChange& change, bool wants_barrier) const;

    Sequencer& sequencer_;
    const BarrierOptions options_;
    const base::Digest owner_;
    const Patience* const request_;
    const BranchIncarnation branch_;
    const KeySet keys_;
    const std::vector<TableId> tables_;
    // Under the sequencer's mutex. The number is 0 unless it has a place.
    std::uint64_t number_ = 0;
    BarrierQueue::iterator place_;
  };
  /// For a change that others disturbed too often to go on like that. When it returns, all that
  /// came before is visible: the change is to be prepared again now. One stands on a branch at a
  /// time; this waits for its turn, unless the change has one already. nullptr: the change's
  /// Patience has ended, or it gave up (BarrierOwner), as one that recovery took over always does.
  std::unique_ptr<Barrier> hold(const PreparedChange& change, const BarrierOptions& options = {})
      BRAID_EXCLUDES(mutex_);
  /// The error of a change for which hold() has returned nullptr.
  static Error why_given_up(const PreparedChange& change);

  /// Has a log recovered that failed outside of a commit, in sealing: the next commit would do so
  /// too, but may not come. Blocks until readers of the newest root see all that is in the log.
  /// Harmless at any other time. `unavailable`: it cannot be recovered yet.
  Status recover_log() BRAID_EXCLUDES(mutex_);
  /// Whether the log may hold a group that no root shows and nobody waits for: from before anybody
  /// hears `outcome_unknown` until after a root shows what recovery found.
  bool is_in_doubt() const { return must_recover_; }

  /// How many are in line behind the group in flight, or wait at a barrier.
  std::size_t waiting() const BRAID_EXCLUDES(mutex_);

  /// Waits for those in line and refuses who comes later.
  void close() BRAID_EXCLUDES(mutex_);

 private:
  struct Waiter;
  using Waiters = std::vector<std::shared_ptr<Waiter>>;
  /// What is appended together, in order of arrival.
  struct Group {
    Waiters waiters;
    std::shared_ptr<GroupDecision> decision;
    /// One of them waits for the log to be recovered.
    bool has_recovery = false;
  };

  /// Looks a large footprint up before the change gets in line, where all others wait: where it
  /// still holds, only what is written later is left to ask there.
  /// Returns whether the change now rests on a later position, and no conflict was found.
  bool look_early(PreparedChange& change) BRAID_EXCLUDES(mutex_);
  /// The same for one that its files stand for (past_writes.h). The line could tell no more than
  /// that its tables were written, so the last look is behind a barrier, which is returned.
  Result<std::unique_ptr<Barrier>> look_at_own_rows(PreparedChange& change) BRAID_EXCLUDES(mutex_);

  // Memory that runs out in these ends the process (C9): half a group can be neither answered nor
  // taken back.

  Result<Outcome> decide_and_wait(const std::shared_ptr<Waiter>& waiter) BRAID_EXCLUDES(mutex_);
  /// Pauses if the error is that of a recent hold (hold.h). Returns whether to try again.
  bool wait_for_hold(const Error& refusal, std::int64_t& waited_ns) BRAID_EXCLUDES(mutex_);
  /// Until those who are in line are through, whatever is said of them.
  void wait_for_line() BRAID_EXCLUDES(mutex_);
  Error too_many_wait() const;
  /// nullptr if none stands.
  const Barrier* barrier_on(BranchIncarnation branch) const BRAID_REQUIRES(mutex_);
  void leave_queue(BranchIncarnation branch, BarrierQueue::iterator place) BRAID_REQUIRES(mutex_);
  /// Until no barrier stops the change. Errors: `busy`, those of its Patience.
  Status wait_at_barrier(const PreparedChange& change) BRAID_REQUIRES(mutex_);
  /// The same for a change that has a place in the queue; with `own`, until that barrier stands.
  /// False: it gives up.
  bool wait_in_queue(const PreparedChange& change, const Barrier* own) BRAID_REQUIRES(mutex_);
  /// Waits for barrier_gone_, briefly if there is something to check. Returns for how long.
  std::int64_t wait_for_news(bool is_brief) BRAID_REQUIRES(mutex_);
  /// Into the open group, or behind it in line where that is full.
  void decide_or_defer(const std::shared_ptr<Waiter>& waiter) noexcept BRAID_REQUIRES(mutex_);
  /// False: it does not fit into the open group.
  bool decide(const std::shared_ptr<Waiter>& waiter) BRAID_REQUIRES(mutex_);
  void open_group() BRAID_REQUIRES(mutex_);
  std::size_t in_line() const BRAID_REQUIRES(mutex_);
  /// Puts the members of the open group back in line, first.
  void undecide() BRAID_REQUIRES(mutex_);
  /// C10. After a group that failed, or whose log was recovered. Appends to `answered` whoever need
  /// not wait any more.
  void decide_again(Waiters& answered) BRAID_REQUIRES(mutex_);
  void take_deferred(Waiters& answered) BRAID_REQUIRES(mutex_);

  /// That they are answered.
  static void tell(const Waiters& answered);
  /// Appends group after group, until nobody waits or another leads.
  void lead(const std::shared_ptr<Waiter>& self) noexcept BRAID_EXCLUDES(mutex_);
  /// After an unknown outcome, before anything else is appended. If it cannot, refuses those who
  /// were in line when it began.
  void recover(Waiters& answered) BRAID_EXCLUDES(mutex_);
  /// Closes the open group, which is in flight from then on.
  Group close_group(Waiters& answered) BRAID_EXCLUDES(mutex_);
  /// Success is only what is durable and published (C6); of a failed group, nothing is (C7). False
  /// if what came after it must be decided again (C10).
  bool append_group(const Group& group) BRAID_EXCLUDES(mutex_);
  /// For a group that has nothing to append, which would have found out. As append_group().
  bool recover_for(const Group& group) BRAID_EXCLUDES(mutex_);
  /// Appends and publishes; why it did not, if so.
  std::optional<Error> append(GroupDecision& decision) BRAID_EXCLUDES(mutex_);
  /// After an unknown outcome: recovers, and tells whether the group is in the log after all.
  Result<bool> find_after_recovery(const GroupDecision& decision) BRAID_EXCLUDES(mutex_);
  /// After the append, so that every head is durable (M1).
  Status publish(GroupDecision& decision, const base::Digest& last_hash);
  /// After an unknown outcome: recovers the log and replays what it holds beyond the root.
  Status catch_up() BRAID_EXCLUDES(mutex_);
  struct Turn {
    bool go_on = false;
    /// Leads next, if anybody.
    std::shared_ptr<Waiter> next;
  };
  Turn end_turn(bool undisturbed, std::uint32_t turns, Waiters& answered) BRAID_EXCLUDES(mutex_);

  SequencerParts parts_;
  SequencerOptions options_;

  mutable env::Mutex mutex_;
  env::CondVar idle_;
  std::optional<Group> open_ BRAID_GUARDED_BY(mutex_);
  /// Where those who come now wait: another one for each group.
  std::shared_ptr<env::Bell> bell_ BRAID_GUARDED_BY(mutex_);
  std::uint32_t next_number_ BRAID_GUARDED_BY(mutex_) = 0;
  /// Closed and not settled.
  std::shared_ptr<GroupDecision> in_flight_ BRAID_GUARDED_BY(mutex_);
  /// Undecided, because the open group is full.
  std::deque<std::shared_ptr<Waiter>> deferred_ BRAID_GUARDED_BY(mutex_);
  RecentWrites recent_ BRAID_GUARDED_BY(mutex_);
  /// None is empty.
  std::map<BranchIncarnation, BarrierQueue> barriers_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t barriers_made_ BRAID_GUARDED_BY(mutex_) = 0;
  std::size_t at_barrier_ BRAID_GUARDED_BY(mutex_) = 0;
  env::CondVar barrier_gone_;
  bool leading_ BRAID_GUARDED_BY(mutex_) = false;
  bool closed_ BRAID_GUARDED_BY(mutex_) = false;
  bool paused_ BRAID_GUARDED_BY(mutex_) = false;
  /// Kept until its outcome is known, because replay cannot derive its effects.
  std::shared_ptr<const ErasureRequest> erasure_ BRAID_GUARDED_BY(mutex_);

  // Only the leader changes these; leadership hands over under mutex_.
  std::atomic<bool> must_recover_{false};
  /// The log was recovered while the group was appended.
  bool was_disturbed_ = false;
};

}  // namespace braid::commit
