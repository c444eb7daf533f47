// SPDX-License-Identifier: Apache-2.0
// MACs and digital signatures, computed by OpenSSL.
// Layer: identity. Threads: any.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "braid/result.h"
#include "braid/value.h"

struct evp_pkey_st;

namespace braid::identity {

std::string sha256_bytes(std::string_view bytes);
std::string hmac_sha256(std::string_view secret, std::string_view message);
bool equal_in_constant_time(std::string_view left, std::string_view right);

std::string to_base64(std::string_view bytes);
/// Without padding.
std::string to_base64url(std::string_view bytes);
std::optional<std::string> parse_base64url(std::string_view text);

/// Whether Key::verifies() knows this JWS algorithm, such as "RS256".
bool is_signature_algorithm(std::string_view name);

/// An RSA, elliptic-curve or Ed25519 key. Errors are `bad_request`.
class Key {
 public:
  /// The public part of a JSON Web Key (RFC 7517).
  static Result<Key> from_jwk(const Value::Object& jwk);
  /// From PEM, or from 32 bytes in base64.
  static Result<Key> ed25519_public(std::string_view text);
  static Result<Key> ed25519_private(std::string_view text);

  /// False also if the algorithm is for another type of key.
  bool verifies(std::string_view algorithm, std::string_view message,
                std::string_view signature) const;
  /// Requires: a key from ed25519_private().
  Result<std::string> sign(std::string_view message) const;
  /// Requires: an Ed25519 key.
  std::string public_bytes() const;

 private:
  Key(evp_pkey_st* owned, std::string type);
  static Result<Key> ed25519(std::string_view text, bool is_private);

  std::shared_ptr<evp_pkey_st> key_;
  /// "RSA", or the name of the curve.
  std::string type_;
};

}  // namespace braid::identity
