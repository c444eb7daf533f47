// SPDX-License-Identifier: Apache-2.0
// Parses query strings, and the headers Accept, Range, If-Match and If-None-Match (RFC 9110).
// Layer: api. Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"

namespace braid::api {

/// The parts between separators, without surrounding spaces. There is at least one.
std::vector<std::string_view> split_trimmed(std::string_view text, char separator);

/// In lower case and without parameters.
std::string bare_media_type(std::string_view value);
/// The offer that the header ranks highest; the first one if it names none or is null.
std::string_view preferred_media(const std::string* accept,
                                 std::span<const std::string_view> offers);

struct ByteRange {
  std::uint64_t offset = 0;
  /// 0: the range cannot be satisfied.
  std::uint64_t length = 0;
};
/// Absent for a header that is to be ignored: a malformed one, or one with several ranges.
std::optional<ByteRange> parse_byte_range(std::string_view value, std::uint64_t size);

/// The tags without their quotes, and "*" for the wildcard.
std::vector<std::string> parse_entity_tags(std::string_view value, bool includes_weak);

/// Decoded names and values.
using UrlParameters = std::vector<std::pair<std::string, std::string>>;

/// Also parses a body of type application/x-www-form-urlencoded.
Result<UrlParameters> parse_query_string(std::string_view text);

Result<std::string> percent_decode(std::string_view text, bool is_query);

}  // namespace braid::api
