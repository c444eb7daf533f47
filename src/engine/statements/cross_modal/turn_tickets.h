// SPDX-License-Identifier: Apache-2.0
// Remembers the transactions that have lost a conflict, so that their next attempt gets a turn: a
// short barrier around its branch (docs/user/versions/transactions.md).
// Threads: any.
#pragma once

#include <cstdint>
#include <map>

#include "base/env/mutex.h"
#include "base/util/hash.h"

namespace braid::engine {

class TurnTickets {
 public:
  void grant(const base::Digest& transaction, std::int64_t now_ns) {
    constexpr std::size_t kTicketsMax = 4096;
    const env::Lock lock(mutex_);
    std::erase_if(expiry_ns_, [&](const auto& each) { return each.second <= now_ns; });
    if (expiry_ns_.size() < kTicketsMax) expiry_ns_[transaction] = now_ns + kValidNs;
  }

  /// Several clients may send the same transaction, so a ticket is not used up.
  bool has(const base::Digest& transaction, std::int64_t now_ns) const {
    const env::Lock lock(mutex_);
    const auto found = expiry_ns_.find(transaction);
    return found != expiry_ns_.end() && found->second > now_ns;
  }

 private:
  /// Longer than the first pauses of a driver between its attempts.
  static constexpr std::int64_t kValidNs = 10'000'000'000;

  mutable env::Mutex mutex_;
  std::map<base::Digest, std::int64_t> expiry_ns_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::engine
