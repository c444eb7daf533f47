// SPDX-License-Identifier: Apache-2.0
// JSON Web Tokens (RFC 7519): parsing, verification, and the identity that their claims describe.
// Layer: identity. Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "server/identity/identity_file.h"

namespace braid::identity {

/// Errors are `unauthenticated`.
class Jwt {
 public:
  static Result<Jwt> parse(std::string_view token);

  /// Not yet verified: it only selects the keys.
  std::string_view issuer() const;
  bool is_signed_by(const std::vector<IssuerKey>& keys) const;
  /// Checks the audience, the times and the kind of token. Requires: it is signed by a key of
  /// `trusted`.
  Result<Identity> identity(const Issuer& trusted, std::int64_t now_ms) const;

 private:
  Value::Object header_;
  Value::Object claims_;
  std::string signed_text_;
  std::string signature_;
};

}  // namespace braid::identity
