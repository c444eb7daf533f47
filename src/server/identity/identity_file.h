// SPDX-License-Identifier: Apache-2.0
// The identity file: bearer tokens, signing keys and JWT issuers
// (docs/user/administration/identity.md). Layer: identity. Threads: immutable once parsed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "server/config/document.h"
#include "server/identity/authenticator.h"
#include "server/identity/crypto.h"

namespace braid::identity {

inline constexpr std::uint64_t kIdentityFileBytesMax = std::uint64_t{16} << 20U;
inline constexpr std::string_view kEd25519 = "ed25519";
inline constexpr std::string_view kHmacSha256 = "hmac-sha256";

/// An Ed25519 key, or otherwise an HMAC secret.
struct SigningKey {
  std::optional<Key> ed25519 = {};
  std::string secret = {};

  std::string_view algorithm() const { return ed25519 ? kEd25519 : kHmacSha256; }
};

/// A bearer token or a signing key.
struct Credential {
  std::string id = {};
  Identity identity = {};
  std::optional<std::int64_t> expires_ms = {};
  bool is_revoked = false;
  SigningKey key = {};

  /// "active", "expired" or "revoked".
  std::string_view state(std::int64_t now_ms) const;
  /// `unauthenticated` unless it is active.
  Result<Identity> identity_at(std::int64_t now_ms) const;
};
using Credentials = std::map<std::string, Credential, std::less<>>;

struct IssuerKey {
  /// `kid` and `alg`; either may be empty.
  std::string id;
  std::string algorithm;
  Key key;
};

struct Issuer {
  std::string name;
  std::vector<std::string> audiences;
  /// With neither, the keys are found by OpenID Connect discovery.
  std::vector<IssuerKey> keys;
  std::string jwks_uri;
  std::int64_t refresh_ms_min = 0;
  std::int64_t clock_skew_ms = 0;
  std::string actor_prefix;
  std::string tenant;
  /// Identity::branch, in which `$actor` stands for the actor.
  std::string branch;
  std::string actor_claim;
  std::string tenant_claim;
  std::string groups_claim;
  /// Each attribute's name and claim.
  std::vector<std::pair<std::string, std::string>> attribute_claims;
};

struct IdentityFile {
  /// Errors name the file and the line.
  static Result<IdentityFile> parse(std::string_view text, const std::string& path);

  /// By the SHA-256 of the token, in hexadecimal.
  Credentials tokens;
  /// By id.
  Credentials keys;
  std::vector<Issuer> issuers;
  /// As in SignIn.
  std::string public_url;
  /// These two apply to signed requests.
  std::string audience;
  std::int64_t clock_skew_ms = 0;
};

std::string token_hash(std::string_view token);
/// Reads `algorithm`, and `secret` or the key: `private_key` if `is_private`, else `public_key`.
Result<SigningKey> read_signing_key(const config::Node& entry, bool is_private);
/// A key id or an audience, which must fit into a header.
Result<std::string> read_header_text(const config::Node& field,
                                     std::optional<std::string_view> fallback = {});
Result<IssuerKey> read_issuer_key(const Value& jwk);
/// HTTPS, or HTTP to this machine.
bool is_secure_url(std::string_view url);

}  // namespace braid::identity
