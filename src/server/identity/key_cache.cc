// SPDX-License-Identifier: Apache-2.0
#include "server/identity/key_cache.h"

#include <fmt/format.h>

#include "formats/json/json.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

constexpr std::int64_t kKeysFreshMs = 300'000;
/// How long cached keys stay in use while their issuer is unreachable.
constexpr std::int64_t kKeysUsableMs = 86'400'000;
constexpr std::size_t kIssuerKeysMax = 100;

Error fetch_failure(std::string message) { return {ErrorCode::unavailable, std::move(message)}; }

}  // namespace

Status KeyCache::verify(const Issuer& issuer, const Jwt& token) {
  if (token.is_signed_by(issuer.keys)) return Unit{};
  if (issuer.keys.empty()) {
    const Entry cached = lookup(issuer, false);
    if (cached.keys && token.is_signed_by(*cached.keys)) return Unit{};
    const Entry latest = lookup(issuer, true);
    if (latest.keys && latest.keys != cached.keys && token.is_signed_by(*latest.keys))
      return Unit{};
    if (!latest.failure.empty()) {
      return fetch_failure(
          fmt::format("cannot fetch the keys of the token's issuer: {}", latest.failure));
    }
  }
  return unauthenticated("the token is not signed by a key of its issuer");
}

KeyCache::Entry KeyCache::lookup(const Issuer& issuer, bool has_missed) {
  const std::pair name(issuer.name, issuer.jwks_uri);
  {
    const env::Lock lock(mutex_);
    Entry& entry = entries_[name];
    while (has_missed && entry.is_fetching) fetched_.wait(mutex_);
    const std::int64_t now_ms = steady_ms();
    if (now_ms - entry.fetched_ms > kKeysUsableMs) entry.keys = nullptr;
    const bool is_wanted = has_missed || now_ms - entry.fetched_ms > kKeysFreshMs;
    const bool is_early =
        entry.attempted_ms && now_ms - *entry.attempted_ms < issuer.refresh_ms_min;
    if (!is_wanted || is_early || entry.is_fetching) return entry;
    entry.is_fetching = true;
  }
  auto keys = fetch(issuer);
  const env::Lock lock(mutex_);
  Entry& entry = entries_[name];
  entry.is_fetching = false;
  entry.attempted_ms = steady_ms();
  entry.failure = keys ? "" : keys.error().message();
  if (keys) {
    entry.keys = std::make_shared<const std::vector<IssuerKey>>(*std::move(keys));
    entry.fetched_ms = steady_ms();
  }
  fetched_.notify_all();
  return entry;
}

Result<std::vector<IssuerKey>> KeyCache::fetch(const Issuer& issuer) {
  std::string url = issuer.jwks_uri;
  if (url.empty()) {
    BRAID_ASSIGN(const Value::Object discovery,
                 fetch_object(fmt::format("{}{}.well-known/openid-configuration", issuer.name,
                                          issuer.name.ends_with('/') ? "" : "/")));
    if (text_member(discovery, "issuer") != issuer.name) {
      return fetch_failure("its discovery document names another issuer");
    }
    url = text_member(discovery, "jwks_uri");
    if (!is_secure_url(url) || (issuer.name.starts_with("https:") && !url.starts_with("https:"))) {
      return fetch_failure("its discovery document has no `jwks_uri` with https");
    }
  }
  BRAID_ASSIGN(const Value::Object document, fetch_object(url));
  const Value* const member = json::find(document, "keys");
  const auto* const listed = member != nullptr ? member->as<Value::List>() : nullptr;
  if (listed == nullptr || listed->size() > kIssuerKeysMax) {
    return fetch_failure(fmt::format("expected a list of at most {} `keys`", kIssuerKeysMax));
  }
  std::vector<IssuerKey> keys;
  for (const Value& jwk : *listed) {
    // A key set may also hold encryption keys and keys of other types.
    if (auto key = read_issuer_key(jwk)) keys.push_back(*std::move(key));
  }
  return keys;
}

Result<Value::Object> KeyCache::fetch_object(const std::string& url) {
  env::HttpRequest request;
  request.url = url;
  request.timeout_ms = 10'000;
  request.response_bytes_max = std::size_t{1} << 20U;
  BRAID_ASSIGN(const env::HttpResponse response, http_.send(request));
  if (response.status != 200) return fetch_failure(fmt::format("HTTP status {}", response.status));
  if (auto members = json::parse_object(response.body)) return members;
  return fetch_failure("the response is not a JSON object");
}

}  // namespace braid::identity
