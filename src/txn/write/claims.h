// SPDX-License-Identifier: Apache-2.0
// Claims make the writers of one row take turns (docs/user/versions/transactions.md#claims). They
// only schedule: validation in the sequencer decides every commit, with or without them.
//
// How it works. Each claim has a rank, which is its order of arrival. A claimant waits while
// another one has a claim of a lower rank on one of its terms, and at least one of the two claims
// is exclusive. Only a transaction has exclusive claims. A single request, such as one statement,
// has shared ones from the end of its build to its commit, so single requests never wait for each
// other and still share a sync.
//
// If claimants wait in a cycle, the claims of the oldest one get the rank of its first claim. It
// then precedes the others, and they wait for it. A claim stops counting at its time limit. The
// program's main thread never waits for its own claims.
//
// Threads: any for ClaimTable; one at a time for each Claimant.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/env/clock.h"
#include "base/env/mutex.h"
#include "txn/write/claim_terms.h"

namespace braid::write {

inline constexpr std::int64_t kClaimNs = 10'000'000'000;
/// Of one transaction. It writes further rows without claims.
inline constexpr std::size_t kClaimsMax = 65'536;

class Claimant;

/// The claims on one graph.
class ClaimTable {
 public:
  /// The clock outlives it.
  explicit ClaimTable(const env::Clock& clock) : clock_(clock) {}

  /// Whether a claimant of one of these terms may have committed after the position.
  bool was_written(std::span<const table::Term> terms, Position since) const;
  /// An age for Claimant::reserve() that is younger than all so far.
  std::uint64_t next_age();
  std::size_t waiting() const;

 private:
  friend class Claimant;
  static constexpr std::size_t kWrittenSlots = 8'192;

  const env::Clock& clock_;
  /// It also guards what the claimants read of each other.
  mutable env::Mutex mutex_;
  std::vector<Claimant*> transactions_;
  std::vector<Claimant*> requests_;
  std::vector<Claimant*> waiters_;
  std::uint64_t arrivals_ = 0;
  /// By a hash of the term: a position at or after its latest commit.
  std::array<Position, kWrittenSlots> written_ = {};
};

/// A transaction or a single request. Its claims end when it is destroyed.
class Claimant {
 public:
  enum class Kind : std::uint8_t { kRequest, kTransaction };

  Claimant(std::shared_ptr<ClaimTable> table, Kind kind) : table_(std::move(table)), kind_(kind) {}
  ~Claimant() { release(); }
  Claimant(const Claimant&) = delete;
  Claimant& operator=(const Claimant&) = delete;

  /// Queues for the terms, and returns whether wait() must follow. A term that it has claimed
  /// before keeps its rank. A request gives up its other terms. With `is_rerun`, a transaction
  /// gives up those that only the earlier runs of this statement have claimed.
  bool claim(ClaimTerms terms, bool is_rerun = false);
  /// For a transaction that runs again after a conflict, before any other claim. It claims what it
  /// expects to read or write, and has the age of its earlier attempt. Unless it `may_wait`, it
  /// goes ahead of all younger claimants at once. Returns whether wait() must follow.
  bool reserve(std::vector<table::Term> terms, std::uint64_t age, std::int64_t limit_ns,
               bool may_wait);
  /// Returns when it is first, or with the error of `check`. After `time_ns_max` it goes on too,
  /// and never waits again.
  Status wait(const std::function<Status()>& check, std::int64_t time_ns_max);
  /// Goes on at once where wait() would have to follow.
  void skip_wait();
  /// Notes that what it last claimed has been committed at or before the position.
  void note_commit(Position position);
  void release();

  ClaimTable& table() const { return *table_; }
  /// 0 before the first claim.
  std::uint64_t age() const { return seniority_.first; }
  std::size_t size() const { return held_.size(); }
  /// The time limit that would have let its claims last until now, with a margin.
  std::int64_t needed_ns(std::int64_t began_ns) const;

 private:
  using Rank = std::pair<std::uint64_t, std::uint64_t>;
  static constexpr std::int64_t kPending = INT64_MAX;
  struct Held {
    Rank rank;
    /// kPending while the claimant waits for it.
    std::int64_t until_ns = kPending;
    bool is_exclusive = false;
    /// By reserve(), and not written since.
    bool is_reserved = false;
  };

  // The table's mutex is held in all of these.
  Rank enter();
  void add(table::Term term, bool is_exclusive, Rank rank, std::int64_t now_ns);
  void drop_unwanted();
  bool has_shared(table::Term term);
  /// The time until which `other` is in its way, or 0.
  std::int64_t blocked_until(Claimant& other, std::int64_t now_ns);
  static std::int64_t transaction_blocks(const Claimant& transaction, Claimant& request,
                                         std::int64_t now_ns);
  /// Sets `blockers_`, and returns when one of them may next stop blocking.
  std::int64_t find_blockers(std::int64_t now_ns);
  bool find_cycle(const Claimant* start, std::vector<Claimant*>& path, std::uint64_t search);
  void break_cycles();
  void promote();
  void grant(std::int64_t now_ns);
  /// Makes those that wait for it look again.
  void wake_dependants();
  bool must_wait(std::int64_t now_ns);

  const std::shared_ptr<ClaimTable> table_;
  const Kind kind_;
  std::optional<std::size_t> index_;
  Rank seniority_;
  std::int64_t limit_ns_ = kClaimNs;
  bool has_given_up_ = false;
  bool is_on_main_thread_ = false;

  /// Of the latest call. A request has them all in `shared`, and sorts them when it first must.
  ClaimTerms wanted_;
  bool is_sorted_ = false;
  /// Of a request, for all of its terms.
  Held whole_;
  /// Of a transaction.
  std::unordered_map<table::Term, Held> held_;
  /// What its current statement has added to those.
  std::vector<table::Term> fresh_;
  /// Not 0 from reserve() until the reservation is granted.
  std::int64_t reserved_ns_ = 0;

  std::vector<Claimant*> blockers_;
  std::uint64_t searched_ = 0;
  bool is_told_ = false;
  env::CondVar told_;

  // Of its first claims, and of the waits since then.
  std::int64_t first_limit_ns_ = 0;
  std::int64_t first_until_ns_ = kPending;
  std::int64_t waited_ns_ = 0;
};

}  // namespace braid::write
