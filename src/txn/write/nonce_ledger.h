// SPDX-License-Identifier: Apache-2.0
// The nonces of signed writes. A batch stores its nonce in its request id, so every kind of commit
// makes it durable without another record or sync (docs/formats/records.md). The ledger refuses the
// nonces that were stored before the graph was opened. The server remembers later ones itself.
// Threads: any.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/env/mutex.h"
#include "txn/commit/batch.h"
#include "txn/history/store.h"

namespace braid {
struct RequestNonce;
}  // namespace braid

namespace braid::write {

class NonceLedger {
 public:
  explicit NonceLedger(const history::Store& store)
      : store_(store), opened_at_(store.log.tail().last), unread_(opened_at_) {}

  /// `unauthenticated` if the nonce is stored and has not expired. The first call reads the log
  /// back for as long as this nonce has yet to live.
  Status check(const RequestNonce& nonce) BRAID_EXCLUDES(mutex_);
  /// Adds the nonce to a batch that may be committed.
  void attach(const RequestNonce& nonce, commit::MutationBatch& batch) BRAID_EXCLUDES(mutex_);
  /// Whether a batch with this nonce was committed. Forgets the batches.
  Result<bool> finish(const RequestNonce& nonce, const manifest::Root& root) BRAID_EXCLUDES(mutex_);

 private:
  struct Attached {
    base::Digest batch_id;
    /// A record up to here belongs to an earlier request with the same idempotency key.
    Position log_end;
  };

  Status read_back_to(std::int64_t time_ms) BRAID_REQUIRES(mutex_);

  const history::Store& store_;
  const Position opened_at_;
  env::Mutex mutex_;
  /// The last record that has not been read, and a bound on its time.
  Position unread_ BRAID_GUARDED_BY(mutex_);
  std::int64_t unread_ms_max_ BRAID_GUARDED_BY(mutex_) = INT64_MAX;
  /// Expiry times, by digest in hexadecimal.
  std::unordered_map<std::string, std::int64_t> stored_ BRAID_GUARDED_BY(mutex_);
  std::int64_t last_expiry_ms_ BRAID_GUARDED_BY(mutex_) = 0;
  /// The latest expiry of the nonces that were dropped from `stored_`.
  std::int64_t forgotten_until_ms_ BRAID_GUARDED_BY(mutex_) = 0;
  std::map<std::string, std::vector<Attached>> attached_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::write
