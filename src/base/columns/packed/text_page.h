// SPDX-License-Identifier: Apache-2.0
// One page of strings (docs/formats/packed.md).
// Layer: columns. Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/columns/packed/integers.h"

namespace braid::columnar::packed {

/// Texts of this size are read in their page, unless it is compressed.
inline constexpr std::size_t kLongTextBytes = 128;
inline constexpr std::uint64_t kHashedKey = std::uint64_t{1} << 63U;

/// The value of a canonical decimal below 2^63, which identifies the text. For any other text, a
/// hash in which kHashedKey is set. Stored indexes depend on this function.
std::uint64_t text_key(std::string_view text);

/// Spreads the bits of a number, for hash tables and sketches. Stored sketches depend on it.
constexpr std::uint64_t mix_bits(std::uint64_t value) {
  constexpr std::uint64_t kGoldenRatio = 0x9E3779B97F4A7C15;
  value = (value ^ (value >> 32U)) * kGoldenRatio + 1;
  value = (value ^ (value >> 29U)) * kGoldenRatio;
  return value ^ (value >> 32U);
}

/// Requires: 1 to kRunValuesMax texts that follow each other in memory.
void write_text_page(std::span<const std::string_view> texts, bool may_compress,
                     base::ByteWriter& out);

class TextPage {
 public:
  enum class Kind : std::uint8_t { plain = 0, decimal = 1, base32 = 2, lz4 = 3 };

  /// Points into `bytes`. The other functions require is_valid().
  TextPage(std::string_view bytes, std::size_t rows);
  bool is_valid() const { return is_valid_; }
  bool is_compressed() const { return kind_ == Kind::lz4; }
  /// Null unless the numbers are the text_key() of each row.
  const Integers* keys() const {
    return kind_ == Kind::decimal && prefix_.empty() ? &numbers_ : nullptr;
  }

  /// Nothing unless the page has the whole text in one piece.
  std::optional<std::string_view> in_place(std::size_t row) const;
  /// Points into the page or into `scratch`. Requires: not compressed.
  std::string_view text(std::size_t row, std::string& scratch) const;
  /// A row of a compressed page, within the result of unpack().
  std::string_view slice(std::size_t row, std::string_view all) const;
  /// Writes all texts and the end of each. False unless they fill `out` exactly.
  bool unpack(std::span<char> out, std::uint32_t* ends) const;

 private:
  static constexpr std::size_t kDigitsMax = 20;
  std::string_view suffix(std::size_t row, std::span<char, kDigitsMax> digits) const;

  std::size_t rows_;
  Kind kind_ = Kind::plain;
  std::size_t digits_ = 0;
  std::string_view prefix_;
  Integers numbers_;
  std::string_view body_;
  bool is_valid_ = false;
};

}  // namespace braid::columnar::packed
