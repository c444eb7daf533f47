// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/unicode.h"

#include <algorithm>
#include <array>
#include <span>

#include <utf8proc.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "query/datum/text.h"

namespace braid::functions {
namespace {

std::int32_t first_code_point(std::string_view text) {
  return static_cast<std::int32_t>(base::decode_utf8(text).value);
}

void append_code_point(std::string& out, std::int32_t point) {
  base::append_utf8(out, static_cast<char32_t>(point));
}

/// Whether the first or last character, apart from marks and apostrophes, is a letter with case.
bool borders_on_letter(std::string_view text, bool at_end) {
  while (!text.empty()) {
    const auto next = at_end ? last_character(text) : text.substr(0, prefix_bytes(text, 1));
    const utf8proc_category_t category = utf8proc_category(first_code_point(next));
    if (category != UTF8PROC_CATEGORY_MN && next != "'" && next != "\u2019") {
      return category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_LT;
    }
    text = text.substr(at_end ? 0 : next.size(), text.size() - next.size());
  }
  return false;
}

/// utf8proc has only one-to-one case mappings. The letters that become several in upper case are
/// those that case folding expands.
void append_upper(std::string& out, std::int32_t point) {
  std::array<std::int32_t, 4> folded{};
  const auto count =
      utf8proc_decompose_char(point, folded.data(), std::ssize(folded), UTF8PROC_CASEFOLD, nullptr);
  if (count < 2 || count > std::ssize(folded) || utf8proc_category(point) == UTF8PROC_CATEGORY_LU) {
    append_code_point(out, utf8proc_toupper(point));
    return;
  }
  for (const std::int32_t part : std::span(folded).first(static_cast<std::size_t>(count)))
    append_code_point(out, utf8proc_toupper(part));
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
  const std::int32_t point = first_code_point(character);
  const utf8proc_category_t category = utf8proc_category(point);
  return point == 0x85 || (category >= UTF8PROC_CATEGORY_ZS && category <= UTF8PROC_CATEGORY_ZP);
}

std::string upper_case(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (base::is_ascii_byte(c)) {
      out += base::to_upper(c);
    } else if (starts_character(c)) {
      append_upper(out, first_code_point(text.substr(at)));
    }
  }
  return out;
}

std::string lower_case(std::string_view text) {
  constexpr std::int32_t kCapitalIWithDot = 0x130;
  constexpr std::int32_t kCapitalSigma = 0x3A3;
  constexpr std::int32_t kFinalSigma = 0x3C2;
  std::string out;
  out.reserve(text.size());
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (base::is_ascii_byte(c)) {
      out += base::to_lower(c);
    } else if (starts_character(c)) {
      const std::int32_t point = first_code_point(text.substr(at));
      const bool ends_word = point == kCapitalSigma &&
                             borders_on_letter(text.substr(0, at), true) &&
                             !borders_on_letter(text.substr(at + 2), false);
      append_code_point(out, ends_word ? kFinalSigma : utf8proc_tolower(point));
      if (point == kCapitalIWithDot) out += "\u0307";
    }
  }
  return out;
}

}  // namespace braid::functions
