// SPDX-License-Identifier: Apache-2.0
#include "base/columns/packed/text_page.h"

#include <algorithm>
#include <array>
#include <charconv>

#include <lz4.h>

#include "base/util/hash.h"

namespace braid::columnar::packed {
namespace {

using Texts = std::span<const std::string_view>;

constexpr std::size_t kPrefixBytesMax = 255;
constexpr std::size_t kBase32DigitsMax = 12;
constexpr std::string_view kBase32Digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
constexpr auto kBase32Values = [] {
  std::array<std::uint8_t, 256> values{};
  values.fill(255);
  for (std::uint8_t i = 0; i < 32; ++i) values[static_cast<std::uint8_t>(kBase32Digits[i])] = i;
  return values;
}();

constexpr std::uint64_t kEachByte = 0x0101010101010101;

// Eight characters, in which each digit is replaced by its value.
std::uint64_t digits_at(const char* text) {
  std::uint64_t word = 0;
  std::memcpy(&word, text, sizeof(word));
  return word ^ (kEachByte * '0');
}

bool are_digits(std::uint64_t word) {
  return ((word | (word + kEachByte * 6)) & (kEachByte * 0xF0)) == 0;
}

std::uint64_t value_of_digits(std::uint64_t word) {
  word = (word * 10 + (word >> 8U)) & 0x00FF00FF00FF00FFU;
  word = (word * 100 + (word >> 16U)) & 0x0000FFFF0000FFFFU;
  return (word * 10'000 + (word >> 32U)) & UINT32_MAX;
}

// At least kHashedKey unless the text is a canonical decimal below that.
inline std::uint64_t decimal_value(std::string_view text) {
  if (text.empty() || text.size() > 19 || (text[0] == '0' && text.size() > 1)) return kHashedKey;
  std::uint64_t value = 0;
  if (text.size() >= 8) {
    // The first word is padded with zeros, so that whole words follow it.
    std::size_t end = (text.size() - 1) % 8 + 1;
    for (std::uint64_t word = digits_at(&text.front()) << (64 - 8 * end); are_digits(word);
         end += 8) {
      value = value * 100'000'000 + value_of_digits(word);
      if (end == text.size()) return value;
      word = digits_at(text.data() + end);
    }
    return kHashedKey;
  }
  for (const char each : text) {
    const auto digit = static_cast<unsigned>(each - '0');
    if (digit > 9) return kHashedKey;
    value = value * 10 + digit;
  }
  return value;
}

std::string_view shared_prefix(Texts texts) {
  std::string_view prefix = texts.front().substr(0, kPrefixBytesMax);
  for (std::size_t i = 1; i < texts.size() && !prefix.empty(); ++i) {
    while (!texts[i].starts_with(prefix)) prefix.remove_suffix(1);
  }
  return prefix;
}

bool read_decimals(Texts texts, std::size_t skipped, std::uint64_t* out) {
  return std::ranges::all_of(texts, [&](std::string_view text) {
    *out = decimal_value(text.substr(skipped));
    return *out++ < kHashedKey;
  });
}

bool read_base32(Texts texts, std::size_t skipped, std::uint64_t* out) {
  if (texts.front().size() - skipped > kBase32DigitsMax) return false;
  for (const std::string_view text : texts) {
    if (text.size() != texts.front().size()) return false;
    std::uint64_t value = 0;
    for (const char each : text.substr(skipped)) {
      const std::uint8_t digit = kBase32Values[static_cast<std::uint8_t>(each)];
      if (digit >= 32) return false;
      value = value * 32 + digit;
    }
    *out++ = value;
  }
  return true;
}

// Empty unless it saves an eighth of what remains without the prefixes.
std::string compress_texts(Texts texts, std::size_t prefix_bytes) {
  const char* const begin = texts.front().data();
  const auto size = static_cast<std::size_t>(texts.back().data() + texts.back().size() - begin);
  std::string out((size - prefix_bytes * texts.size()) / 8 * 7, '\0');
  out.resize(static_cast<std::size_t>(LZ4_compress_default(
      begin, out.data(), static_cast<int>(size), static_cast<int>(out.size()))));
  return out;
}

}  // namespace

std::uint64_t text_key(std::string_view text) {
  const std::uint64_t value = decimal_value(text);
  return value < kHashedKey ? value : base::xxh3_128(text).low | kHashedKey;
}

void write_text_page(Texts texts, bool may_compress, base::ByteWriter& out) {
  std::array<std::uint64_t, kRunValuesMax> numbers;
  const auto write = [&](TextPage::Kind kind, std::string_view shared, std::size_t digits = 0) {
    out.u8(static_cast<std::uint8_t>(kind));
    out.u8(static_cast<std::uint8_t>(digits));
    out.bytes(shared);
    write_integers({numbers.data(), texts.size()}, out);
  };
  if (read_decimals(texts, 0, numbers.data())) return write(TextPage::Kind::decimal, {});
  std::string_view prefix = shared_prefix(texts);
  const std::string_view stem = prefix.substr(0, prefix.find_last_not_of("0123456789") + 1);
  if (read_decimals(texts, stem.size(), numbers.data()))
    return write(TextPage::Kind::decimal, stem);
  if (read_base32(texts, prefix.size(), numbers.data()))
    return write(TextPage::Kind::base32, prefix, texts.front().size() - prefix.size());

  const std::string compressed = may_compress ? compress_texts(texts, prefix.size()) : "";
  // A long value without a prefix is read in place.
  const std::size_t first_bytes = texts.front().size();
  if (!compressed.empty() || (first_bytes >= kLongTextBytes && 4 * prefix.size() < first_bytes))
    prefix = {};
  std::uint64_t end = 0;
  for (std::size_t i = 0; i < texts.size(); ++i)
    numbers[i] = end += texts[i].size() - prefix.size();
  write(compressed.empty() ? TextPage::Kind::plain : TextPage::Kind::lz4, prefix);
  if (!compressed.empty()) return out.raw(compressed);
  for (const std::string_view text : texts) out.raw(text.substr(prefix.size()));
}

TextPage::TextPage(std::string_view bytes, std::size_t rows) : rows_(rows) {
  base::ByteReader in(bytes);
  kind_ = static_cast<Kind>(in.u8());
  digits_ = in.u8();
  prefix_ = in.bytes();
  numbers_ = Integers(in, rows);
  body_ = in.raw(in.remaining());
  is_valid_ = !in.failed() && kind_ <= Kind::lz4 && digits_ <= kBase32DigitsMax &&
              body_.size() <= INT32_MAX;
}

std::string_view TextPage::slice(std::size_t row, std::string_view all) const {
  const std::uint64_t begin = row == 0 ? 0 : numbers_[row - 1];
  const std::uint64_t end = numbers_[row];
  return begin <= end && end <= all.size() ? all.substr(begin, end - begin) : std::string_view();
}

std::string_view TextPage::suffix(std::size_t row, std::span<char, kDigitsMax> digits) const {
  if (kind_ == Kind::plain) return slice(row, body_);
  std::uint64_t value = numbers_[row];
  if (kind_ == Kind::decimal)
    return {digits.data(), std::to_chars(digits.data(), digits.data() + kDigitsMax, value).ptr};
  const std::size_t size = std::min(digits_, kBase32DigitsMax);
  for (std::size_t i = size; i-- > 0; value /= 32) digits[i] = kBase32Digits[value % 32];
  return {digits.data(), size};
}

std::optional<std::string_view> TextPage::in_place(std::size_t row) const {
  if (kind_ != Kind::plain || !prefix_.empty()) return std::nullopt;
  return slice(row, body_);
}

std::string_view TextPage::text(std::size_t row, std::string& scratch) const {
  if (const auto found = in_place(row)) return *found;
  std::array<char, kDigitsMax> digits{};
  scratch.clear();
  if (!prefix_.empty()) scratch.append(prefix_);
  return scratch.append(suffix(row, digits));
}

bool TextPage::unpack(std::span<char> out, std::uint32_t* ends) const {
  if (kind_ == Kind::lz4 || (kind_ == Kind::plain && prefix_.empty())) {
    numbers_.unpack(ends);
    if (!std::is_sorted(ends, ends + rows_) || ends[rows_ - 1] != out.size()) return false;
    if (kind_ == Kind::plain) return body_.copy(out.data(), out.size()) == out.size();
    const auto size = static_cast<int>(out.size());
    return LZ4_decompress_safe(body_.data(), out.data(), static_cast<int>(body_.size()), size) ==
           size;
  }
  std::array<char, kDigitsMax> digits{};
  std::size_t at = 0;
  for (std::size_t row = 0; row < rows_; ++row) {
    const std::string_view rest = suffix(row, digits);
    if (prefix_.size() + rest.size() > out.size() - at) return false;
    at += prefix_.copy(out.data() + at, prefix_.size());
    at += rest.copy(out.data() + at, rest.size());
    ends[row] = static_cast<std::uint32_t>(at);
  }
  return at == out.size();
}

}  // namespace braid::columnar::packed
