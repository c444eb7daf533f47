// SPDX-License-Identifier: Apache-2.0
// The open transactions of a server's clients, for HTTP and Bolt. Each belongs to one identity and
// one graph. A background job rolls back those that exceed a time limit, and those whose snapshot
// would hold up a failover, a deployment or an erasure.
// Layer: pipeline. Threads: any; a Use belongs to one request.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/env/clock.h"
#include "base/env/mutex.h"
#include "base/env/worker.h"
#include "engine/statements/session/client_transaction.h"
#include "server/pipeline/admission.h"
#include "server/pipeline/call.h"

namespace braid::server {

/// Every Call that it is given must have a graph.
class Transactions {
  struct Entry;

 public:
  /// Exclusive access to a transaction. Its idle time counts from the destruction of this.
  class Use {
   public:
    Use(Use&& other) noexcept = default;
    Use& operator=(Use&& other) noexcept;
    ~Use();
    engine::ClientTransaction* operator->() const;
    /// While a client has a result to read, its transaction is not idle.
    void set_has_reader(bool has_reader) const;
    /// Precedes the commit of a client that does not use Transactions::commit(). From then on, an
    /// operator cannot terminate the transaction. Fails if the server has already ended it.
    Status begin_commit(const Call& call) const;

   private:
    friend class Transactions;
    Use(Transactions& owner, std::shared_ptr<Entry> entry);

    Transactions* owner_;
    std::shared_ptr<Entry> entry_;
  };

  /// All three outlive it.
  Transactions(const cluster::Cluster& graphs, const Limits& limits, const env::Clock& clock)
      : cluster_(graphs), limits_(limits), clock_(clock) {}
  ~Transactions() { close(); }

  /// Returns an id that cannot be guessed. Sets `options.bytes_max`. `age_ms_max` lowers the
  /// server's limit unless it is 0. `busy` at the actor's limit, `unavailable` at the server's.
  Result<std::string> begin(Call& call, engine::ClientTransactionOptions options,
                            std::uint64_t age_ms_max = 0,
                            std::shared_ptr<const Value::Object> metadata = {});
  /// `busy` while another request uses it. For one that the server has ended, the reason:
  /// `deadline_exceeded` {resource, limit}, or `unavailable` after a change of the identity, the
  /// policy or the graph's handle. `not_found` for one that is forgotten or is another caller's.
  Result<Use> use(Call& call, std::string_view id);
  /// Rolls it back if it is open, and forgets it.
  void end(std::string_view id);

  // For a client that can lose a reply and send its request again. These two remember the outcome.
  /// Returns the same result each time, or `outcome_unknown` if that is not known.
  Result<Receipt> commit(Call& call, std::string_view id);
  /// Also stops a running statement. Fails if the transaction has committed, or may have.
  Status roll_back(Call& call, std::string_view id);

  /// Those of a graph, by their numbers in ops::RunningRequest. The ids give no access to them.
  std::map<std::uint64_t, ServerTransaction> list(std::string_view tenant,
                                                  std::string_view graph) const;
  /// Rolls back the one with this id in list(). False if there is none, or it may have committed.
  bool end_listed(std::string_view tenant, std::string_view graph, std::string_view id);

  std::size_t open_count() const;
  /// Rolls back all of them, and refuses new ones.
  void close();

 private:
  using EntryPointer = std::shared_ptr<Entry>;
  struct Ended {
    std::string owner;
    std::string graph;
    Result<Receipt> outcome;
  };

  Status add(const EntryPointer& entry) BRAID_EXCLUDES(mutex_);
  /// These two return null unless it is the caller's.
  EntryPointer find_open(const Call& call, std::string_view id) const BRAID_REQUIRES(mutex_);
  const Result<Receipt>* find_outcome(const Call& call, std::string_view id) const
      BRAID_REQUIRES(mutex_);
  Status check_alive(const Entry& entry) const BRAID_REQUIRES(mutex_);
  /// The caller of these two keeps a reference, so that the entry is freed outside the lock.
  bool remove(const Entry& entry) BRAID_REQUIRES(mutex_);
  void retire(const Entry& entry, const Result<Receipt>& outcome) BRAID_REQUIRES(mutex_);
  void release(Entry& entry) BRAID_EXCLUDES(mutex_);
  env::NextStep sweep() BRAID_EXCLUDES(mutex_);

  const cluster::Cluster& cluster_;
  const Limits& limits_;
  const env::Clock& clock_;
  mutable env::Mutex mutex_;
  std::map<std::string, EntryPointer, std::less<>> open_ BRAID_GUARDED_BY(mutex_);
  /// By owner.
  std::map<std::string, std::size_t> open_counts_ BRAID_GUARDED_BY(mutex_);
  std::map<std::string, Ended, std::less<>> ended_ BRAID_GUARDED_BY(mutex_);
  /// Their ids and sizes, the oldest first.
  std::deque<std::pair<std::string, std::uint64_t>> ended_order_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t ended_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  /// Retired, but not yet interrupted.
  std::vector<std::pair<EntryPointer, Error>> terminated_ BRAID_GUARDED_BY(mutex_);
  bool is_sweeping_ BRAID_GUARDED_BY(mutex_) = false;
  /// Since the last sweep.
  bool has_begun_any_ BRAID_GUARDED_BY(mutex_) = false;
  bool is_closed_ BRAID_GUARDED_BY(mutex_) = false;
  /// Started for the first transaction.
  std::unique_ptr<env::Job> job_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::server
