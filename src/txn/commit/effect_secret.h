// SPDX-License-Identifier: Apache-2.0
// A domain effect can carry key material, which only replay may see.
// Threads: pure functions.
#pragma once

#include <algorithm>
#include <string_view>

#include "braid/value.h"

namespace braid::commit {

inline constexpr std::string_view kSecretField = "@secret";

/// The effect as `show` and outbox consumers receive it.
inline Value::Object without_secret(Value::Object effect) {
  const auto found = std::find(effect.names.begin(), effect.names.end(), kSecretField);
  if (found == effect.names.end()) return effect;
  effect.values.erase(effect.values.begin() + (found - effect.names.begin()));
  effect.names.erase(found);
  return effect;
}

}  // namespace braid::commit
