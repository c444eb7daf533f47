// SPDX-License-Identifier: Apache-2.0
// HTTP Message Signatures (RFC 9421) with Content-Digest (RFC 9530).
// Layer: identity. Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "server/identity/identity_file.h"

namespace braid::identity {

/// Checks everything but the body and whether the nonce is new. `unauthenticated`.
Result<Identity> verify_signature(const IdentityFile& file, const net::RequestHead& request,
                                  std::int64_t now_ms, bool checks_times = true);

struct Signer {
  std::string key_id;
  std::string audience;
  SigningKey key;
};

/// The headers Content-Digest, Signature-Input and Signature.
Result<net::Headers> sign_request(const Signer& signer, net::RequestHead request,
                                  std::string_view body_digest, std::int64_t now_ms,
                                  std::string_view nonce);

}  // namespace braid::identity
