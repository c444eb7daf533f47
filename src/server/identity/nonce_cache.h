// SPDX-License-Identifier: Apache-2.0
// The nonces that this process has seen. Those of writes are also stored in the graph.
// Layer: identity. Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <unordered_set>
#include <utility>

#include "base/env/clock.h"
#include "base/env/mutex.h"
#include "server/identity/authenticator.h"

namespace braid::identity {

class NonceCache {
 public:
  explicit NonceCache(std::size_t per_actor_max = 4'000'000) : per_actor_max_(per_actor_max) {}

  /// `unauthenticated` for a known nonce. A nonce is never evicted before it expires, so an actor
  /// with too many gets `busy`. It must expire by both clocks, because the wall clock may go back.
  Status add(const Identity& who, const RequestNonce& nonce, const env::Clock& clock)
      BRAID_EXCLUDES(mutex_);

 private:
  struct Entry {
    /// The first bytes of the digest. A collision can only refuse a request.
    std::uint64_t prefix;
    std::int64_t expires_ms;
    std::int64_t expires_steady_ms;
    std::size_t* actor_count;
  };

  const std::size_t per_actor_max_;
  env::Mutex mutex_;
  std::unordered_set<std::uint64_t> prefixes_ BRAID_GUARDED_BY(mutex_);
  std::deque<Entry> by_age_ BRAID_GUARDED_BY(mutex_);
  std::map<std::pair<std::string, std::string>, std::size_t> counts_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::identity
