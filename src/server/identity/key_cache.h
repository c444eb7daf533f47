// SPDX-License-Identifier: Apache-2.0
// Fetches and caches the public keys of JWT issuers.
// Layer: identity. Threads: any. One request at a time fetches an issuer's keys. Other requests
// wait for it only if the cached keys do not verify their token.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/env/clock.h"
#include "base/env/http.h"
#include "base/env/mutex.h"
#include "server/identity/jwt.h"

namespace braid::identity {

class KeyCache {
 public:
  explicit KeyCache(const env::Clock& clock) : clock_(clock) {}

  /// `unauthenticated`, or `unavailable` if the issuer's keys cannot be fetched.
  Status verify(const Issuer& issuer, const Jwt& token) BRAID_EXCLUDES(mutex_);

 private:
  struct Entry {
    std::shared_ptr<const std::vector<IssuerKey>> keys;
    std::int64_t fetched_ms = 0;
    std::optional<std::int64_t> attempted_ms;
    /// Why the last attempt failed.
    std::string failure;
    bool is_fetching = false;
  };

  /// Fetches first if the keys are old or `has_missed`, unless the last attempt is too recent.
  Entry lookup(const Issuer& issuer, bool has_missed) BRAID_EXCLUDES(mutex_);
  Result<std::vector<IssuerKey>> fetch(const Issuer& issuer);
  Result<Value::Object> fetch_object(const std::string& url);
  std::int64_t steady_ms() const { return clock_.steady_ns() / 1'000'000; }

  const env::Clock& clock_;
  env::HttpClient http_;
  env::Mutex mutex_;
  env::CondVar fetched_;
  /// By issuer and `jwks_uri`.
  std::map<std::pair<std::string, std::string>, Entry> entries_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::identity
