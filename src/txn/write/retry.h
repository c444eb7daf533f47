// SPDX-License-Identifier: Apache-2.0
// What a request does between a conflict and its next attempt: first a short random pause, then a
// barrier around what it read, then one around its branch
// (docs/user/versions/transactions.md#conflicts). It also has the request's claims, which last
// through all of its attempts. Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "braid/query_types.h"
#include "txn/write/claims.h"
#include "txn/write/conflict_place.h"
#include "txn/write/gateway.h"

namespace braid::write {

/// The limits of a statement, which all of its runs share.
struct Allowance {
  /// 0: no limit.
  std::uint64_t time_ms_max = 0;
  std::optional<Cancellation> cancellation = {};
  /// Whether it may call a procedure of the embedding program.
  bool calls_out = false;

  // These are set before each run, which must observe them.
  /// 0: no further limit.
  std::uint64_t run_ms_max = 0;
  /// If so, it must fail rather than call a function of the caller.
  bool is_in_sequencer = false;
};

class Retry final : public commit::Patience {
 public:
  /// Behind a barrier around its branch, only what no barrier stops can disturb a change: a write
  /// to domain entries that it read, an erasure, or a failure of the log.
  static constexpr int kConflictsMax = 16;

  /// Time limits count from here, or from Caller::began_ns. The options outlive it.
  Retry(const Gateway& gateway, const WriteOptions& options, int conflicts_max = kConflictsMax);

  /// The request is a statement with these limits.
  void observe(const Allowance& allowance);
  Status check() const override { return check_while("other writes were in its way"); }
  /// Fails if the request is cancelled or out of time. `activity` completes the message.
  Status check_while(std::string_view activity) const;
  /// What is left of the statement's time, at least 1. 0 before a conflict, or without a limit.
  std::uint64_t time_left_ms() const;

  /// The change was answered with `read_set_changed`. Takes its footprint.
  void note_conflict(commit::PreparedChange& change, ConflictPlace place = {});
  const ConflictPlace& first_conflict() const { return first_conflict_; }
  bool may_repeat() const { return conflicts_ < conflicts_max_; }
  /// Returns when the next attempt is to take its snapshot. A barrier stands until the next call or
  /// the end of this object. Errors: `busy`, those of check().
  Status wait();
  bool has_barrier() const { return barrier_ != nullptr; }

  /// The request is the commit of this transaction, which outlives it.
  void use_claims(Claimant& transaction) { claimant_ = &transaction; }
  /// Claims what an attempt has built, and waits for the transactions that have claimed it before.
  /// Errors: as of wait_for().
  Status claim(const commit::PreparedChange& change, const schema::Schema& schema) const;
  /// Waits for at most three quarters of the time that is left. Errors: those of check(), and
  /// `unavailable` if the graph closes.
  Status wait_for(Claimant& claimant) const;
  /// The attempt has been answered with this outcome.
  void note_commit(const Result<commit::Outcome>& outcome) const;

 private:
  std::uint64_t spent_ms() const;

  const Gateway gateway_;
  const Caller* const caller_;
  const int conflicts_max_;
  const std::int64_t began_ns_;
  commit::BarrierOwner owner_ = commit::BarrierOwner::kBulk;
  std::uint64_t time_ms_max_ = 0;
  std::optional<Cancellation> cancellation_;
  int conflicts_ = 0;
  ConflictPlace first_conflict_;
  /// Of the latest conflict, as much as a barrier needs. Null if it must not wait for one.
  std::unique_ptr<commit::PreparedChange> disturbed_;
  std::unique_ptr<commit::Sequencer::Barrier> barrier_;
  Claimant own_claims_;
  Claimant* claimant_ = &own_claims_;
};

}  // namespace braid::write
