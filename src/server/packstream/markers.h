// SPDX-License-Identifier: Apache-2.0
// The bytes that announce a PackStream value. Layer: packstream. Threads: constants.
#pragma once

#include <cstdint>
#include <string_view>

#include "server/packstream/packstream.h"

namespace braid::packstream {

// The low four bits of these hold the size.
inline constexpr std::uint8_t kTinyString = 0x80;
inline constexpr std::uint8_t kTinyList = 0x90;
inline constexpr std::uint8_t kTinyMap = 0xA0;
inline constexpr std::uint8_t kStructure = 0xB0;

inline constexpr std::uint8_t kNull = 0xC0;
inline constexpr std::uint8_t kFloat64 = 0xC1;
inline constexpr std::uint8_t kFalse = 0xC2;
inline constexpr std::uint8_t kTrue = 0xC3;
/// Only as the element type of a vector.
inline constexpr std::uint8_t kFloat32 = 0xC6;
/// Since Bolt 6.1.
inline constexpr std::uint8_t kUuid = 0xE0;

// With N added, these are followed by an integer or a size of 2^N bytes.
inline constexpr std::uint8_t kInteger = 0xC8;
inline constexpr std::uint8_t kBytes = 0xCC;
inline constexpr std::uint8_t kString = 0xD0;
inline constexpr std::uint8_t kList = 0xD4;
inline constexpr std::uint8_t kMap = 0xD8;

/// Integers from this one to 127 are their own marker.
inline constexpr std::int64_t kTinyIntegerMin = -16;

enum class Structure : std::uint8_t {
  kNode = 'N',
  kEdge = 'R',
  kEdgeOfPath = 'r',
  kPath = 'P',
  kDate = 'D',
  kTime = 'T',
  kLocalTime = 't',
  kLocalDateTime = 'd',
  kOffsetDateTime = 'I',
  kNamedDateTime = 'i',
  kLegacyOffsetDateTime = 'F',
  kLegacyNamedDateTime = 'f',
  kDuration = 'E',
  kPoint2d = 'X',
  kPoint3d = 'Y',
  kVector = 'V',
  kUnsupported = '?',
};

/// Whether a datetime counts its seconds in UTC. The legacy structures count them in local time.
inline bool counts_in_utc(Dialect dialect) {
  return dialect.version.major >= 5 || dialect.has_utc_patch;
}

// Both read 1 to 8 big-endian bytes.
inline std::uint64_t unsigned_of(std::string_view bytes) {
  std::uint64_t bits = 0;
  for (const char byte : bytes) bits = bits << 8U | static_cast<std::uint8_t>(byte);
  return bits;
}
inline std::int64_t signed_of(std::string_view bytes) {
  const std::size_t unused_bits = 64 - 8 * bytes.size();
  return static_cast<std::int64_t>(unsigned_of(bytes) << unused_bits) >> unused_bits;
}

}  // namespace braid::packstream
