// SPDX-License-Identifier: Apache-2.0
#include "base/util/coding.h"

#include <cstring>

#include "base/util/assert.h"

namespace braid::base {

void ByteWriter::long_varint(std::uint64_t value) {
  char encoded[10];
  std::size_t size = 0;
  for (; value >= 0x80; value >>= 7) encoded[size++] = static_cast<char>(value | 0x80);
  encoded[size++] = static_cast<char>(value);
  bytes_.append(encoded, size);
}

std::uint64_t ByteReader::long_varint() {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64; shift += 7) {
    const std::uint8_t byte = u8();
    if (failed_) return 0;
    const std::uint64_t part = byte & 0x7F;
    const bool too_large = shift == 63 && part > 1;
    const bool padded = byte == 0 && shift > 0;
    if (too_large || padded) break;
    value |= part << shift;
    if ((byte & 0x80) == 0) return value;
  }
  failed_ = true;
  return 0;
}

Status ByteReader::finish(std::string_view what) const {
  if (failed_) {
    return Error(ErrorCode::corrupt, std::string(what) + " is cut short or malformed")
        .with("offset", offset_);
  }
  if (offset_ != bytes_.size()) {
    return Error(ErrorCode::corrupt, std::string(what) + " has bytes after its end")
        .with("offset", offset_);
  }
  return Unit{};
}

namespace {

template <class T>
void append_big_endian(std::string& out, T value) {
  char bytes[sizeof(T)];
  for (std::size_t i = 0; i < sizeof(T); ++i) {
    bytes[i] = static_cast<char>(value >> (8 * (sizeof(T) - 1 - i)));
  }
  out.append(bytes, sizeof(T));
}

}  // namespace

void put_big_endian(std::string& out, std::uint32_t value) { append_big_endian(out, value); }

void put_big_endian(std::string& out, std::uint64_t value) { append_big_endian(out, value); }

std::uint32_t big_endian_u32(std::string_view four_bytes) {
  BRAID_ASSERT(four_bytes.size() >= 4);
  std::uint32_t value = 0;
  for (std::size_t i = 0; i < 4; ++i) value = value << 8 | static_cast<std::uint8_t>(four_bytes[i]);
  return value;
}

std::uint64_t big_endian_u64(std::string_view eight_bytes) {
  BRAID_ASSERT(eight_bytes.size() >= 8);
  std::uint64_t value = 0;
  std::memcpy(&value, eight_bytes.data(), sizeof(value));
  return __builtin_bswap64(value);
}

bool is_zero(std::string_view bytes) {
  // A range equal to itself shifted by one is all equal to its first byte.
  return bytes.empty() ||
         (bytes[0] == 0 && std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0);
}

std::string hex(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string out;
  out.reserve(bytes.size() * 2);
  for (const char c : bytes) {
    const auto byte = static_cast<std::uint8_t>(c);
    out.push_back(kDigits[byte >> 4]);
    out.push_back(kDigits[byte & 15]);
  }
  return out;
}

}  // namespace braid::base
