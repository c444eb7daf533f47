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

using net::lower_case;

inline Error unauthenticated(std::string message) {
  return {ErrorCode::unauthenticated, std::move(message)};
}

/// Empty unless the member is a string.
inline std::string_view text_member(const Value::Object& members, std::string_view name) {
  return json::member<std::string>(members, name);
}

inline std::string_view trimmed(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(kSpace), text.size()));
  return text.substr(0, text.find_last_not_of(kSpace) + 1);
}

inline bool is_printable_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c <= '~'; });
}

/// Whether it has only the unreserved characters of a URL, and those in `more`.
inline bool is_url_text(std::string_view text, std::string_view more) {
  return std::ranges::all_of(lower_case(text), [more](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.' || c == '_' ||
           c == '~' || more.find(c) != std::string_view::npos;
  });
}

/// Of an actor or a tenant: 1 to 512 bytes without control characters.
inline bool is_valid_name(std::string_view name) {
  return !name.empty() && name.size() <= 512 &&
         std::none_of(name.begin(), name.end(),
                      [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

}  // namespace braid::identity
