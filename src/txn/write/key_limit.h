// SPDX-License-Identifier: Apache-2.0
// The limit on the length of an idempotency key.
// Threads: pure; any thread.
#pragma once

#include <cstddef>
#include <string_view>

#include "braid/result.h"

namespace braid::write {

inline Status check_key_length(std::string_view key) {
  constexpr std::size_t kKeyBytesMax = 1024;
  if (key.size() <= kKeyBytesMax) return Unit{};
  return Error(ErrorCode::resource_limit, "the idempotency key is too long")
      .with("resource", "idempotency_key_bytes")
      .with("limit", kKeyBytesMax)
      .with("actual", key.size());
}

}  // namespace braid::write
