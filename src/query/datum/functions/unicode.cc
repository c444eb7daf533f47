// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/unicode.h"

#include <algorithm>

#include <unicode/bytestream.h>
#include <unicode/casemap.h>
#include <utf8proc.h>

#include "base/util/ascii.h"
#include "base/util/assert.h"
#include "base/util/utf8.h"
#include "query/datum/text.h"

namespace braid::functions {
namespace {

std::string mapped_case(std::string_view text, bool is_upper) {
  std::string out;
  icu::StringByteSink<std::string> sink(&out);
  UErrorCode status = U_ZERO_ERROR;
  const icu::StringPiece piece(text.data(), static_cast<std::int32_t>(text.size()));
  is_upper ? icu::CaseMap::utf8ToUpper("", 0, piece, sink, nullptr, status)
           : icu::CaseMap::utf8ToLower("", 0, piece, sink, nullptr, status);
  BRAID_ASSERT(status <= U_ZERO_ERROR);
  return out;
}

}  // namespace

std::int64_t count_characters(std::string_view text) {
  if (datum::is_ascii(text)) return std::ssize(text);
  return std::count_if(text.begin(), text.end(), starts_character);
}

std::size_t prefix_bytes(std::string_view text, std::int64_t count) {
  if (count <= 0) return 0;
  if (count >= std::ssize(text)) return text.size();
  if (const auto size = static_cast<std::size_t>(count); datum::is_ascii(text.substr(0, size)))
    return size;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!starts_character(text[at])) continue;
    if (count <= 0) return at;
    --count;
  }
  return text.size();
}

std::string_view last_character(std::string_view text) {
  std::size_t at = text.size() - 1;
  while (at > 0 && !starts_character(text[at])) --at;
  return text.substr(at);
}

bool is_white_space(std::string_view character) {
  if (const char c = character.front(); base::is_ascii_byte(c))
    return c == ' ' || (c >= '\t' && c <= '\r');
  const auto point = static_cast<std::int32_t>(base::decode_utf8(character).value);
  const utf8proc_category_t category = utf8proc_category(point);
  return point == 0x85 || (category >= UTF8PROC_CATEGORY_ZS && category <= UTF8PROC_CATEGORY_ZP);
}

std::string upper_case(std::string_view text) { return mapped_case(text, true); }

std::string lower_case(std::string_view text) { return mapped_case(text, false); }

}  // namespace braid::functions
