// SPDX-License-Identifier: Apache-2.0
#include "base/util/quoting.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/utf8.h"

namespace braid::base {
namespace {

// Controls, soft direction marks, line and paragraph separators, embeddings, overrides, isolates.
constexpr std::pair<char32_t, char32_t> kUnprintableRanges[] = {
    {0x0000, 0x001F}, {0x007F, 0x009F}, {0x061C, 0x061C}, {0x200E, 0x200F},
    {0x2028, 0x202E}, {0x2066, 0x2069}, {0xFFF9, 0xFFFB}, {0xE0000, 0xE007F}};

/// One character of a text, or one malformed byte.
struct TextUnit {
  std::string_view bytes;
  char32_t value = 0;
  bool is_malformed = false;

  bool is_printable() const {
    if (value >= U' ' && value <= U'~') return true;
    return !is_malformed && std::ranges::none_of(kUnprintableRanges, [this](const auto& range) {
      return value >= range.first && value <= range.second;
    });
  }
};

/// Requires: `rest` is not empty.
TextUnit take_text_unit(std::string_view& rest) {
  const CodePoint point = decode_utf8(rest);
  const std::string_view bytes = rest.substr(0, std::max<std::size_t>(point.size, 1));
  rest.remove_prefix(bytes.size());
  if (point.size == 0) return {bytes, static_cast<unsigned char>(bytes.front()), true};
  return {bytes, point.value, false};
}

/// `count` digits of `bits` bits each, behind `prefix`.
std::string numeric_escape(std::string_view prefix, std::uint32_t number, unsigned count,
                           unsigned bits = 4) {
  constexpr std::string_view kEscapeDigits = "0123456789abcdef";
  std::string out(prefix);
  while (count-- > 0) out += kEscapeDigits[(number >> (count * bits)) & ((1U << bits) - 1)];
  return out;
}

/// Empty unless the character has an escape of one letter.
std::string_view letter_escape(char32_t value) {
  if (value == U'\n') return "\\n";
  if (value == U'\r') return "\\r";
  return value == U'\t' ? "\\t" : "";
}

std::string escape_of(const TextUnit& unit) {
  if (unit.is_malformed) return numeric_escape("\\x", unit.value, 2);
  if (!letter_escape(unit.value).empty()) return std::string(letter_escape(unit.value));
  return unit.value > 0xFFFF ? numeric_escape("\\U", unit.value, 8)
                             : numeric_escape("\\u", unit.value, 4);
}

void append_printable(std::string& out, const TextUnit& unit) {
  if (unit.is_printable()) {
    out += unit.bytes;
  } else {
    out += escape_of(unit);
  }
}

}  // namespace

std::string printable(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) append_printable(out, take_text_unit(text));
  return out;
}

std::string printable_ascii(std::string_view text, std::size_t bytes_max) {
  std::string out;
  while (!text.empty()) {
    const TextUnit unit = take_text_unit(text);
    const bool is_plain = unit.value < 0x80 && unit.is_printable();
    const std::string shown = is_plain ? std::string(unit.bytes) : escape_of(unit);
    if (out.size() + shown.size() > bytes_max) break;
    out += shown;
  }
  return out;
}

std::string excerpt(std::string_view text, std::size_t characters_max) {
  std::string out;
  for (std::size_t count = 1; !text.empty(); ++count) {
    const TextUnit unit = take_text_unit(text);
    if (count >= characters_max && !text.empty()) return out + "…";
    append_printable(out, unit);
  }
  return out;
}

std::string shell_literal(std::string_view text) {
  if (printable(text) == text) return '\'' + replace_all(std::string(text), "'", "'\\''") + '\'';
  std::string out = "$'";
  while (!text.empty()) {
    const TextUnit unit = take_text_unit(text);
    if (unit.is_printable()) {
      if (unit.value == U'\'' || unit.value == U'\\') out += '\\';
      out += unit.bytes;
    } else if (!letter_escape(unit.value).empty()) {
      out += letter_escape(unit.value);
    } else {
      // An octal escape ends after three digits. POSIX leaves open where a hexadecimal one does.
      for (const char c : unit.bytes)
        out += numeric_escape("\\", static_cast<unsigned char>(c), 3, 3);
    }
  }
  return out + '\'';
}

std::string shell_word(std::string_view text) {
  const bool is_plain = !text.empty() && is_alphanumeric_or("_-./:,@%+", text);
  return is_plain ? std::string(text) : shell_literal(text);
}

std::string cypher_name(std::string_view name) {
  return is_identifier(name) ? std::string(name) : in_backticks(name);
}

std::string hint_name(std::string_view name, std::string_view placeholder) {
  constexpr std::size_t kNameBytesMax = 1024;
  const bool can_be_pasted = name.size() <= kNameBytesMax && utf8_end(name) == name.size() &&
                             name.find('\0') == std::string_view::npos;
  return std::string(can_be_pasted ? name : placeholder);
}

std::optional<std::string_view> quoted_text(std::string_view value) {
  if (value.size() < 2 || value.front() != '\'' || value.back() != '\'') return std::nullopt;
  return value.substr(1, value.size() - 2);
}

std::string value_literal(std::string_view value, char quote) {
  const std::optional<std::string_view> text = quoted_text(value);
  if (!text) return std::string(value);
  std::string out(1, quote);
  for (std::string_view rest = *text; !rest.empty();) {
    const TextUnit unit = take_text_unit(rest);
    if (unit.bytes.front() == quote || unit.value == U'\\') out += '\\';
    if (unit.is_printable() || unit.value > 0xFFFF) {  // JSON has no \U
      out += unit.bytes;
    } else {
      out += escape_of(unit);
    }
  }
  return out + quote;
}

}  // namespace braid::base
