// SPDX-License-Identifier: Apache-2.0
// The write side of an open graph: admits requests and hands out the Gateway to the sequencer. A
// read-only graph has no Writer.
// Threads: any.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "base/env/failpoints.h"
#include "base/env/space_reserve.h"
#include "braid/graph_types.h"
#include "storage/table/row_hash.h"
#include "txn/commit/sequencer.h"
#include "txn/history/store.h"
#include "txn/write/claims.h"
#include "txn/write/clock_guard.h"
#include "txn/write/gateway.h"
#include "txn/write/intent_recovery.h"
#include "txn/write/nonce_ledger.h"
#include "txn/write/recorded_entries.h"

namespace braid::embedding {
class Client;
}  // namespace braid::embedding

namespace braid::write {

/// Overrides the sizes that a load derives from LoadOptions::memory_bytes; 0 keeps the derived
/// size. Tests use small values to make small loads spill.
struct LoadSizes {
  std::uint64_t rows_bytes = 0;
  std::size_t piece_rows = 0;
  /// Above this many keys, the footprint lists tables in place of keys.
  std::size_t keys_max = 0;
};

struct WriterOptions {
  OpenOptions open;
  bool accept_clock = false;
  commit::InlineBudget inline_budget;
  LoadSizes load;
  /// A bulk write with at least this many bytes of files is confirmed before it is published.
  std::uint64_t confirm_bytes_min = 0;
  /// Null if no embedding endpoint is configured.
  std::shared_ptr<embedding::Client> embedder = {};
  /// The directory that holds the graph. It is empty unless the graph is a directory.
  std::string folder = {};
};

class Writer {
 public:
  /// Every part outlives the Writer.
  struct Parts {
    const history::Store& store;
    commit::Sequencer& sequencer;
    IntentRecovery& intents;
    env::Failpoints& failpoints;
    /// Set when the graph begins to close.
    const std::atomic<bool>& is_closed;
    /// Null unless the graph is in a directory.
    env::SpaceReserve* reserve = nullptr;
    /// Fails if the back end has lost records of this writer. Empty unless the log is shared.
    std::function<Status()> check_log_kept = {};
  };
  Writer(const Parts& parts, WriterOptions options) : parts_(parts), options_(std::move(options)) {}

  /// Before a stored receipt is given again.
  Status check_log_kept() const {
    return parts_.check_log_kept ? parts_.check_log_kept() : Status(Unit{});
  }

  /// The first steps of every change (gateway.h). Errors: those of check_writable(); `busy`;
  /// `bad_request` and `resource_limit` for the options; `denied`, for the method or for
  /// a scope of `operations`.
  Result<Gateway> enter(Method method, const WriteOptions& options,
                        std::span<const DomainRequest> operations = {}) const;

  /// `denied` unless the actor may use the method. For an operation that turns out to need a second
  /// permission.
  Status authorise(Method method, const WriteOptions& options) const;

  /// `unavailable` once the graph has begun to close.
  Status check_open() const;
  /// Also fails if the graph's directory has moved or the clock is far from the graph's time.
  Status check_writable() const;
  /// The time that retention counts `age_ms` back from: the present, unless that is in doubt.
  Result<std::int64_t> retention_time_ms(std::int64_t age_ms) const;
  /// The last record that retention may treat as at least `age_ms` old; 0 if there is none.
  Result<Position> last_older_than(std::int64_t age_ms) const;
  /// For an operation that frees space. Null unless the disk is nearly full.
  env::SpaceReserve::Loan borrow_space() const;
  /// borrow_space() if the write `only_deletes`; otherwise SpaceReserve::admit().
  Result<env::SpaceReserve::Loan> claim_space(bool only_deletes) const;
  /// After the graph has grown by much.
  void adjust_reserve() const;
  /// The current root. Errors: those of check_open().
  Result<std::shared_ptr<const manifest::Root>> root() const;

  /// Appends a record with the caller's nonce, unless one of its commits has it.
  Status store_nonce(const std::shared_ptr<const Caller>& caller) const;
  NonceLedger& nonces() const { return nonces_; }
  /// For an operation that commits no batch. If the clock is behind and passes only because it is
  /// accepted, appends a record with its reading, so that later writers need not accept it.
  void record_accepted_clock(const Gateway& gateway, const WriteOptions& who) const;

  const std::shared_ptr<ClaimTable>& claims() const { return claims_; }
  RecordedEntries& recorded_entries() const { return *recorded_entries_; }
  const history::Store& store() const { return parts_.store; }
  env::Env& env() const { return parts_.store.env; }
  fragments::FragmentStore& fragments() const { return parts_.store.fragments; }
  const std::shared_ptr<commit::IdCounters>& counters() const {
    return parts_.sequencer.counters();
  }
  IntentRecovery& intents() const { return parts_.intents; }
  env::Failpoints& failpoints() const { return parts_.failpoints; }
  const WriterOptions& options() const { return options_; }
  /// The graph's id as a batch stores it.
  const std::string& graph_text() const { return graph_text_; }
  /// The salt of the graph's content hash.
  std::uint64_t hash_salt() const { return hash_salt_; }

 private:
  Parts parts_;
  WriterOptions options_;
  std::string graph_text_ = parts_.store.graph.to_string();
  std::uint64_t hash_salt_ = table::content_hash_salt(parts_.store.graph);
  mutable NonceLedger nonces_{parts_.store};
  /// An open transaction may outlive the Writer.
  std::shared_ptr<ClaimTable> claims_ = std::make_shared<ClaimTable>(parts_.store.env.clock);
  std::shared_ptr<RecordedEntries> recorded_entries_ = std::make_shared<RecordedEntries>();
  ClockGuard clock_guard_{parts_.store.log, parts_.store.env.clock};
  /// When the graph's directory was last found at the path where it was opened.
  mutable std::atomic<std::int64_t> place_seen_ns_{INT64_MIN / 2};
};

}  // namespace braid::write
