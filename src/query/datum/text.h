// SPDX-License-Identifier: Apache-2.0
// Loops over the bytes of a string that are quick for short strings, which most strings are.
// GCC stops inlining in a large unity group unless it is forced to.
// Layer: datum. Threads: pure functions.
#pragma once

#include <bit>
#include <compare>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace braid::datum {

static_assert(std::endian::native == std::endian::little);

template <class Word = std::uint64_t>
std::uint64_t load_word(const char* at) {
  Word word = 0;
  std::memcpy(&word, at, sizeof word);
  return word;
}

/// The first 8 bytes, padded with zeros. The first byte is the lowest.
[[gnu::always_inline]] inline std::uint64_t first_word(std::string_view text) {
  const std::size_t size = text.size();
  const char* const bytes = text.data();
  if (size >= 8) return load_word(bytes);
  if (size >= 4) {
    return load_word<std::uint32_t>(bytes) | load_word<std::uint32_t>(bytes + size - 4)
                                                 << (8 * (size - 4));
  }
  const auto byte = [bytes](std::size_t i) {
    return load_word<std::uint8_t>(bytes + i) << (8 * i);
  };
  return size == 0 ? 0 : byte(0) | byte(size / 2) | byte(size - 1);
}

/// With first_word(), it covers a text of up to kTwoWordsBytes.
[[gnu::always_inline]] inline std::uint64_t last_word(std::string_view text) {
  return text.size() >= 8 ? load_word(text.data() + text.size() - 8) : 0;
}
inline constexpr std::size_t kTwoWordsBytes = 16;

/// Texts with different prefixes are ordered as these numbers.
[[gnu::always_inline]] inline std::uint64_t order_prefix(std::string_view text) {
  return __builtin_bswap64(first_word(text));
}

[[gnu::always_inline]] inline bool same_text(std::string_view left, std::string_view right) {
  if (left.size() != right.size()) return false;
  if (left.data() == right.data()) return true;
  if (first_word(left) != first_word(right) || last_word(left) != last_word(right)) return false;
  return left.size() <= kTwoWordsBytes || left == right;
}

[[gnu::always_inline]] inline std::strong_ordering order_texts(std::string_view left,
                                                               std::string_view right) {
  const std::strong_ordering by_prefix = order_prefix(left) <=> order_prefix(right);
  if (std::is_neq(by_prefix)) return by_prefix;
  return left.data() == right.data() ? left.size() <=> right.size() : left <=> right;
}

/// Returns the end of the copy.
[[gnu::always_inline]] inline char* copy_text(std::string_view text, char* out) {
  const std::size_t size = text.size();
  const char* const in = text.data();
  if (size > kTwoWordsBytes) {
    std::memcpy(out, in, size);
  } else if (size >= 8) {
    std::memcpy(out, in, 8);
    std::memcpy(out + size - 8, in + size - 8, 8);
  } else if (size >= 4) {
    std::memcpy(out, in, 4);
    std::memcpy(out + size - 4, in + size - 4, 4);
  } else if (size > 0) {
    out[0] = in[0];
    out[size / 2] = in[size / 2];
    out[size - 1] = in[size - 1];
  }
  return out + size;
}

[[gnu::always_inline]] inline bool is_ascii(std::string_view text) {
  std::uint64_t bits = first_word(text) | last_word(text);
  for (std::size_t at = 8; at + 8 < text.size(); at += 8) bits |= load_word(text.data() + at);
  return (bits & 0x8080808080808080U) == 0;
}

}  // namespace braid::datum
