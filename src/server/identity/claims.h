// SPDX-License-Identifier: Apache-2.0
// What the claims of a verified JWT mean. A claim that cannot be read is an error and never counts
// as absent, because a missing group would skip the rules that deny something to that group.
// Layer: identity. Threads: pure; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::identity {

// All errors are `unauthenticated`.

/// Refuses a token that is bound to a key, and one that shows that it is no access token.
Status check_bearer_access_token(const Value::Object& header, const Value::Object& claims);

/// `path` is names joined by dots, and each name may contain dots. Null if the claim is absent.
/// Fails if the issuer has withheld it, or if the path leads into something that is no object.
Result<const Value*> find_claim(const Value::Object& claims, std::string_view path);

/// Empty if the claim is absent.
Result<std::vector<std::string>> read_groups(const Value::Object& claims, std::string_view path);

}  // namespace braid::identity
