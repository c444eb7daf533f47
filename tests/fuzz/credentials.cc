// SPDX-License-Identifier: Apache-2.0
// The input is an identity file, a JWT, and each header of a signed request.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/util/assert.h"
#include "server/identity/jwt.h"
#include "server/identity/signature.h"
#include "server/identity/structured_field.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace identity = braid::identity;
  static const auto trusted = identity::IdentityFile::parse(
      "audience: a\n"
      "keys: [{id: k, actor: x, secret: AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=}]\n"
      "issuers: [{issuer: 'http://localhost', audience: a, claims: {groups: realm.roles}}]",
      "trusted.yaml");
  const std::string text(reinterpret_cast<const char*>(data), size);
  static_cast<void>(identity::IdentityFile::parse(text, "input.yaml").ok());

  const std::string header = identity::to_base64url(R"({"alg":"ES256"})");
  for (const std::string& token : {text, header + "." + identity::to_base64url(text) + "."}) {
    if (const auto jwt = identity::Jwt::parse(token)) {
      static_cast<void>(jwt->identity(trusted->issuers.front(), 0).ok());
    }
  }

  const braid::net::RequestHead request{
      "GET", "/a?b", {{"signature-input", text}, {"signature", "s=::"}}};
  BRAID_ASSERT(!identity::verify_signature(*trusted, request, 0));
  if (const auto members = identity::parse_dictionary(text)) {
    const std::string written = identity::serialise(members->front());
    const auto again = identity::parse_dictionary("a=" + written);
    BRAID_ASSERT(again && identity::serialise(again->front()) == written);
  }
  return 0;
}
