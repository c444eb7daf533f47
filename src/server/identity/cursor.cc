// SPDX-License-Identifier: Apache-2.0
// The MACs of cursors that are given to clients.
#include <set>

#include "base/util/coding.h"
#include "formats/json/json.h"
#include "server/identity/authenticator.h"
#include "server/identity/crypto.h"

namespace braid::identity {

std::string seal_cursor(std::string_view secret, const Identity& owner, std::string_view binding,
                        std::string_view cursor) {
  base::ByteWriter message;
  message.bytes("braid cursor 1");
  message.bytes(owner.tenant);
  message.bytes(owner.actor);
  message.bytes(binding);
  message.bytes(cursor);
  // Attributes and groups decide which rows the earlier pages contained.
  message.bytes(json::to_text(owner.attributes));
  for (const std::string& group : std::set(owner.groups.begin(), owner.groups.end())) {
    message.bytes(group);
  }
  std::string sealed(cursor);
  sealed += '.';
  sealed += to_base64url(hmac_sha256(secret, message.view()));
  return sealed;
}

Result<std::string> open_cursor(std::string_view secret, const Identity& owner,
                                std::string_view binding, std::string_view sealed) {
  const std::string_view cursor = sealed.substr(0, sealed.rfind('.'));
  if (equal_in_constant_time(seal_cursor(secret, owner, binding, cursor), sealed)) {
    return std::string(cursor);
  }
  return Error(ErrorCode::bad_request,
               "the cursor was altered, or belongs to another identity, query or policy version; "
               "start again without it");
}

}  // namespace braid::identity
