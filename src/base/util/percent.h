// SPDX-License-Identifier: Apache-2.0
// Percent-encoding (RFC 3986). Decoded bytes need not be UTF-8.
// Layer: util. Threads: pure; any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/util/ascii.h"

namespace braid::base {

constexpr bool is_unreserved(char c) { return is_word_byte(c) || c == '-' || c == '.' || c == '~'; }

/// Calls `is_encoded` once for each byte, in order.
std::string percent_encode_if(std::string_view text, const auto& is_encoded) {
  constexpr std::string_view kUpperHex = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    if (const auto byte = static_cast<unsigned char>(c); is_encoded(c)) {
      out += {'%', kUpperHex[byte / 16U], kUpperHex[byte % 16U]};
    } else {
      out += c;
    }
  }
  return out;
}

/// Encodes all but the unreserved characters and those in `kept`.
inline std::string percent_encode(std::string_view text, std::string_view kept = {}) {
  return percent_encode_if(
      text, [kept](char c) { return !is_unreserved(c) && kept.find(c) == std::string_view::npos; });
}

/// Keeps a `%` that does not begin an escape.
inline std::string percent_decode(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const int high = text[i] == '%' && i + 2 < text.size() ? hex_digit(text[i + 1]) : -1;
    const int low = high < 0 ? -1 : hex_digit(text[i + 2]);
    out += low < 0 ? text[i] : static_cast<char>((high * 16) + low);
    if (low >= 0) i += 2;
  }
  return out;
}

/// Nothing unless every `%` begins an escape, and so shortens the text by two bytes.
inline std::optional<std::string> percent_decode_strictly(std::string_view text) {
  std::string out = percent_decode(text);
  if (std::ssize(out) + (2 * std::ranges::count(text, '%')) != std::ssize(text)) return {};
  return out;
}

}  // namespace braid::base
