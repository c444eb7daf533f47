// SPDX-License-Identifier: Apache-2.0
// The credentials that the command line sends to a server.
#include <fmt/format.h>

#include "base/env/terminal.h"
#include "base/util/ascii.h"
#include "server/identity/authenticator.h"
#include "server/identity/signature.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

std::string signing_key_path() {
  return env::environment_variable("BRAID_SIGNING_KEY").value_or("");
}

Result<Signer> read_signer(env::FileSystem& files, const std::string& path) {
  BRAID_ASSIGN(const std::string text, env::read_file(files, path, kIdentityFileBytesMax));
  BRAID_ASSIGN(const config::Node root, config::Node::parse(text, path));
  if (!root.is_map()) return root.error("expected a key file from `braid identity add-key`");
  BRAID_TRY(root.check_fields({"id", "audience", "algorithm", "secret", "private_key"}));
  Signer signer;
  BRAID_ASSIGN(signer.key_id, read_header_text(root["id"]));
  BRAID_ASSIGN(signer.audience, read_header_text(root["audience"]));
  BRAID_ASSIGN(signer.key, read_signing_key(root, true));
  return signer;
}

}  // namespace

bool signs_requests() { return !signing_key_path().empty(); }

Result<net::Headers> client_credentials(env::Env& env, const net::RequestHead& request,
                                        std::string_view body_digest) {
  if (signs_requests()) {
    const auto signer = read_signer(env.files, signing_key_path());
    if (!signer) return signer.error().prefixed("BRAID_SIGNING_KEY");
    std::string nonce(18, '\0');
    env.random.fill(nonce.data(), nonce.size());
    return sign_request(*signer, request, body_digest, env.clock.now_ms(), to_base64url(nonce));
  }
  const std::string token(base::trim(env::environment_variable("BRAID_TOKEN").value_or("")));
  if (token.empty()) return net::Headers();
  if (!is_printable_ascii(token)) {
    return Error(ErrorCode::bad_request, "BRAID_TOKEN must be one line of printable ASCII");
  }
  return net::Headers{{"authorization", fmt::format("Bearer {}", token)}};
}

}  // namespace braid::identity
