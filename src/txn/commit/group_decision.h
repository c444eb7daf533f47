// SPDX-License-Identifier: Apache-2.0
// One group being decided: each change in arrival order, on the image that includes those decided
// before it, in this group and in the one before it, which may be in flight. Nothing here is
// visible to anyone until the sequencer has appended and published it.
// Threads: one at a time (the sequencer's mutex) up to seal(), then its leader's; but for
// pending_root() and the look-ups of the next group, which only read what seal() left. The leader
// may append drafts() before that: seal() leaves them alone.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "txn/commit/domain_decision.h"
#include "txn/commit/record_time.h"
#include "txn/commit/sequencer.h"

namespace braid::commit {

class GroupDecision {
 public:
  /// `base`: the published root, or the pending root of `previous`, the group in flight.
  GroupDecision(const SequencerParts& parts, const SequencerOptions& options, RecentWrites& recent,
                std::shared_ptr<const manifest::Root> base,
                std::shared_ptr<const GroupDecision> previous);

  struct Verdict {
    Outcome outcome;
    /// The outcome holds only once the group is durable.
    bool needs_append = false;
  };
  /// Decides one change, which stays where it is until the group is answered; nullopt: it does not
  /// fit into this group any more and can go into the next.
  Result<std::optional<Verdict>> decide(PreparedChange& change);

  /// As Sequencer::rehearse(). The group stays empty.
  Result<Outcome> rehearse(const PreparedChange& change, bool decides_operations);

  /// Decides folds or floors: `read_set_changed` if others changed the layers that they rest on.
  Result<std::optional<Verdict>> decide(const LayersRequest& request);

  /// Decides a branch that is to come or go: the request becomes what its record says, and stays
  /// where it is until the group is answered. If it was answered before, only the position of that
  /// record is told.
  Result<std::optional<Verdict>> decide(BranchRequest& request);

  /// Decides a step of a staged write's intent: `fenced` if it is elsewhere by now. If the key that
  /// it is to reserve was used before, that answer.
  Result<std::optional<Verdict>> decide(const IntentRequest& request);

  /// Gives a checkpoint or a truncation its place; nothing can speak against it.
  Result<std::optional<Verdict>> decide(const log::RecordDraft& note);
  /// `busy` if any record has come since the request was made.
  Result<std::optional<Verdict>> decide(const ErasureRequest& request);

  bool empty() const { return drafts_.empty(); }
  /// Whether a verdict may rest on something that is not durable yet.
  bool rests_on_undurable() const { return !empty() || previous_ != nullptr; }
  Position first() const { return root_->position.next(); }
  Position last() const { return Position{root_->position.value + drafts_.size()}; }
  std::int64_t time_ms() const { return time_.commit_ms; }
  /// Whether the record is the group's last. Requires: not empty.
  bool is_last(const log::Record& record) const;
  const std::vector<log::RecordDraft>& drafts() const { return drafts_; }

  /// Works out what publishing needs (C9). No change is decided here after. Once is enough.
  void seal();
  /// Any thread may ask.
  bool is_sealed() const { return is_sealed_.load(std::memory_order_acquire); }
  /// After seal(): the root as it will be, without its hash, for the next group to be decided on.
  std::shared_ptr<const manifest::Root> pending_root() const { return pending_root_; }
  /// The previous group is durable and published: it is found like any other.
  void forget_previous();
  /// Returns to each member's change what deciding took from it: it can be decided anew.
  void give_back();
  /// After the append: the root with the group in it.
  std::shared_ptr<manifest::Root> take_root(const base::Digest& last_hash);
  /// Hands the change sets to the readers' cache.
  void remember_in(const LogChangeSource& changes) const;
  /// The group for the applier.
  PublishedGroup take_group(const base::Digest& last_hash);

 private:
  struct Member {
    /// Of the client, which waits until the group is answered; nullptr for one of layers or
    /// branches.
    PreparedChange* change = nullptr;
    /// Whose idempotency key it has; nullptr for one of layers, which have none.
    const MutationBatch* batch = nullptr;
    StoredReceipt receipt;
    /// Absent for a receipt without a commit.
    std::optional<manifest::CommitMeta> commit;
    /// Null without a commit, and until its effects are worked out.
    std::shared_ptr<const std::string> changes;
    Position position;
    /// Of a transaction, until its effects are worked out.
    std::vector<state::StateWrite> transaction_writes;
    /// The marks of a write that makes no commit.
    std::vector<table::Mark> idle_marks;
  };
  /// The transaction part of a change, decided and bound to the next position.
  struct BoundDomains {
    DomainDecision decision;
    std::vector<state::StateWrite> writes;
  };

  static bool has_branch(const PreparedChange& change) {
    return change.batch.scope.kind == ScopeKind::graph;
  }
  static bool is_graph_commit(const PreparedChange& change);
  /// The verdict of this group or of the one in flight on the key, if any (C8).
  Result<std::optional<Verdict>> find_member(const MutationBatch& batch) const;
  /// The answer that the key was given before, by an earlier member of the group too (C8).
  /// `unused_at`: where it is known to have been unused, 0 if nobody looked. `holder`: of the
  /// change for which the key may be reserved (C13).
  Result<std::optional<Verdict>> find_replay(const MutationBatch& batch, Position unused_at,
                                             const std::optional<IntentHolder>& holder = {}) const;
  /// Builds again on the group's image if others wrote what the change relied on; returns how often
  /// the change has been prepared.
  Result<std::uint32_t> settle(PreparedChange& change);
  table::Image image_for(const PreparedChange& change) const;
  /// What of the change's footprint others wrote since it was prepared; empty if nothing.
  std::string touched_part(const PreparedChange& change) const;
  /// The state with the group's effects.
  state::StateView group_view() const;
  /// Valid until the heads advance.
  const manifest::Branch& branch_of(const PreparedChange& change) const;
  bool fits(const log::RecordDraft& draft) const;
  /// Of a client's change. What else follows from it is noted when somebody needs to know.
  Verdict add(Member member, log::RecordDraft draft, std::uint32_t attempts);
  /// Works out the effects of the last member, if that is still to be done.
  void note_last();
  void note_commit(Member& member);
  /// Of a record without content. `batch`: as of a member.
  Verdict add_bare(log::RecordDraft draft, const MutationBatch* batch);
  Result<BoundDomains> bind_domains(const PreparedChange& change, bool is_rehearsal = false) const;
  /// The state with the domain writes of the group.
  PendingState domain_state() const;
  /// `busy` if a hold (hold.h) stops the change or, without one, the deletion of the branch.
  Status check_hold(const PreparedChange* change, BranchIncarnation branch);
  /// `precondition_failed` if a protection (protection.h) forbids the change.
  Status check_protection(const PreparedChange& change, bool is_commit);
  Status check_protection(BranchIncarnation branch, bool is_deletion);
  /// Applies MutationBatch::fence_limits.
  Status check_fence_limits(const MutationBatch& batch) const;
  /// Decides the clearing of a fence (fences.h).
  Result<std::optional<Verdict>> decide_clear(PreparedChange& change);
  /// What the change will be answered with, apart from its domain operations.
  StoredReceipt expected_receipt(const PreparedChange& change) const;
  /// `domains`: nullptr unless the change is a transaction.
  std::optional<Verdict> bind_commit(PreparedChange& change, std::uint32_t attempts,
                                     BoundDomains* domains);
  /// Moves the heads over the commit that is about to be added.
  void advance_heads(const PreparedChange& change, const manifest::CommitMeta& meta,
                     std::size_t events, std::vector<state::StateWrite>& writes);
  /// The marks that a change without graph rows logs. A protected branch takes none, unless they
  /// come with a reviewed merge.
  std::vector<table::Mark> idle_marks(const PreparedChange& change);
  /// Of a change without graph rows.
  std::optional<Verdict> bind_receipt(PreparedChange& change, std::uint32_t attempts,
                                      BoundDomains* domains, std::vector<table::Mark> marks = {});
  /// The version that the receipt of a change without graph rows reports.
  Version unchanged_version(const PreparedChange& change) const;
  std::int64_t commit_time(const PreparedChange& change) const;
  /// Also records the wall clock of the commit (record_time.h).
  std::int64_t key_valid_until_ms() const { return time_.now_ms + kKeyValidMs; }

  const SequencerParts& parts_;
  const SequencerOptions& options_;
  RecentWrites& recent_;
  std::shared_ptr<const manifest::Root> root_;
  std::shared_ptr<const GroupDecision> previous_;
  Heads heads_;
  GroupTime time_;
  GroupChangeSource source_;
  std::vector<Member> members_;
  /// The last member's effects are worked out; those of all before it are.
  bool is_last_noted_ = true;
  /// Of each member; zeros for a change of layers. A group is small enough to look through.
  std::vector<base::Digest> batch_ids_;
  std::vector<log::RecordDraft> drafts_;
  std::uint64_t bytes_ = 0;
  std::vector<state::StateWrite> writes_;
  std::vector<state::BulkWrite> bulk_;
  /// Set once the group has a transaction.
  std::optional<PendingState> domain_state_;
  std::vector<BranchIncarnation> moved_;  // branches
  std::shared_ptr<manifest::Root> next_root_;
  std::shared_ptr<const manifest::Root> pending_root_;
  std::atomic<bool> is_sealed_{false};
};

}  // namespace braid::commit
