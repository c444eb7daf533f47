// SPDX-License-Identifier: Apache-2.0
// Verifies who sent a request: by bearer token, JWT or signature.
// Layer: identity. Threads: any.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/env.h"
#include "braid/caller.h"
#include "server/http/exchange.h"

namespace braid::identity {

inline constexpr std::string_view kDefaultTenant = "default";

struct Identity {
  /// kLocal: through a graph's own socket, or `braid mcp` without a policy.
  enum class Proof : std::uint8_t { kNone, kLocal, kToken, kJwt, kSignature };
  Proof proof = Proof::kNone;
  std::string actor = "anonymous";
  std::string tenant{kDefaultTenant};
  std::vector<std::string> groups = {};
  /// Values that row rules can use.
  Value::Object attributes = {};
  /// Of a signed request: the SHA-256 that its body must have, as 32 bytes, and its nonce.
  std::optional<std::string> body_digest = {};
  std::optional<RequestNonce> nonce = {};
  /// Its home branch: the one that a request uses by default, and the only one that it may write
  /// to. Empty if it has none.
  std::string branch = {};
};

/// The names that identities can have.
struct KnownNames {
  /// Each with its tenant first.
  std::set<std::pair<std::string, std::string>> actors = {};
  std::set<std::pair<std::string, std::string>> groups = {};
  std::set<std::string> tenants = {};
  std::set<std::string> attributes = {};
  /// An issuer supplies any group, and any actor with its prefix. Its tenant is empty if it
  /// supplies that too.
  std::set<std::pair<std::string, std::string>> issuer_tenants_and_prefixes = {};
  /// The actor is asserted, and so may have any name and tenant.
  bool has_any_actor = false;

  void add(const Identity& who);
};

/// What a client without a token may learn.
struct SignIn {
  /// Of the server, without a final slash. Empty if the identity file does not state it.
  std::string public_url = {};
  /// The issuers whose names are URLs, and the audiences that their tokens may have.
  std::vector<std::string> issuers = {};
  std::vector<std::string> audiences = {};
};

class Authenticator {
 public:
  /// From an identity file, if `path` is not empty, and the token variables of the environment.
  /// Null if neither configures anything. The file is read again when it changes.
  static Result<std::unique_ptr<Authenticator>> open(env::Env& env, const std::string& path);
  virtual ~Authenticator() = default;
  /// `unauthenticated`, also for a nonce that this process has already seen.
  virtual Result<Identity> authenticate(const net::RequestHead& request) = 0;
  /// For a long response to a request that authenticate() accepted: the identity that its
  /// credentials have now. The nonce and times of a signature are not checked again.
  virtual Result<Identity> reauthenticate(const net::RequestHead& request) = 0;
  /// Fails while the identity file is missing or invalid. The error names the file and the line,
  /// so it is for the operator and not for a client.
  virtual Status check_file() { return Unit{}; }
  /// Reads the file at once, even if it seems unchanged, and then does check_file().
  virtual Status reload() { return Unit{}; }
  /// Reads the token files of the environment again. After an error, the previous tokens stay.
  virtual Status reload_tokens() { return Unit{}; }
  /// The same object until the file changes. Null if they are not known.
  virtual std::shared_ptr<const KnownNames> known_names() { return nullptr; }
  virtual Result<SignIn> sign_in() { return SignIn(); }
  /// The identities with which the actor of an earlier request could come now. An issuer is not
  /// asked, so the claims of a JWT stay as they were.
  virtual Result<std::vector<Identity>> present_identities(const Identity& earlier) {
    return std::vector<Identity>{earlier};
  }
};

/// Appends a MAC over the cursor, the identity and `binding`, which names the graph, the policy
/// version and the query. open_cursor() is `bad_request` if any of them differs.
std::string seal_cursor(std::string_view secret, const Identity& owner, std::string_view binding,
                        std::string_view cursor);
Result<std::string> open_cursor(std::string_view secret, const Identity& owner,
                                std::string_view binding, std::string_view sealed);

/// For a client: the headers that authenticate this request with $BRAID_TOKEN or with the key file
/// at $BRAID_SIGNING_KEY. None if neither is set. `body_digest` is needed only if signs_requests().
Result<net::Headers> client_credentials(env::Env& env, const net::RequestHead& request,
                                        std::string_view body_digest);
bool signs_requests();

}  // namespace braid::identity
