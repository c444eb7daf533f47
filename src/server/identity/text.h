// SPDX-License-Identifier: Apache-2.0
// Small helpers for reading credentials.
// Layer: identity. Threads: pure; any thread.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "base/util/ascii.h"
#include "formats/json/json.h"

namespace braid::identity {

inline Error unauthenticated(std::string message) {
  return {ErrorCode::unauthenticated, std::move(message)};
}

/// Empty unless the member is a string.
inline std::string_view text_member(const Value::Object& members, std::string_view name) {
  return json::member<std::string>(members, name);
}

inline bool is_printable_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c <= '~'; });
}

/// Of an actor or a tenant: 1 to 512 bytes without control characters.
inline bool is_valid_name(std::string_view name) {
  return !name.empty() && name.size() <= 512 &&
         std::none_of(name.begin(), name.end(),
                      [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

}  // namespace braid::identity
