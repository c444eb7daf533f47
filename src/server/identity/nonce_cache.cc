// SPDX-License-Identifier: Apache-2.0
#include "server/identity/nonce_cache.h"

#include "base/util/coding.h"
#include "server/identity/text.h"

namespace braid::identity {

Status NonceCache::add(const Identity& who, const RequestNonce& nonce, const env::Clock& clock) {
  const std::int64_t now_ms = clock.now_ms();
  const std::int64_t steady_ms = clock.steady_ns() / 1'000'000;
  const std::uint64_t prefix = base::ByteReader(nonce.digest).u64();
  const auto has_expired = [&](const Entry& entry) {
    return entry.expires_ms < now_ms && entry.expires_steady_ms < steady_ms;
  };
  const env::Lock lock(mutex_);
  for (; !by_age_.empty() && has_expired(by_age_.front()); by_age_.pop_front()) {
    prefixes_.erase(by_age_.front().prefix);
    --*by_age_.front().actor_count;
  }
  if (prefixes_.contains(prefix)) {
    return unauthenticated("the nonce was already used; sign each attempt with a new nonce");
  }
  std::size_t& count = counts_[{who.tenant, who.actor}];
  if (count >= per_actor_max_) {
    return Error(ErrorCode::busy, "this actor has sent too many signed requests; retry later");
  }
  ++count;
  prefixes_.insert(prefix);
  by_age_.push_back({prefix, nonce.expires_ms, steady_ms + (nonce.expires_ms - now_ms), &count});
  return Unit{};
}

}  // namespace braid::identity
