// SPDX-License-Identifier: Apache-2.0
// Takes a key of the state apart. Of the product, only keys.cc uses it.
// Threads: one thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/util/coding.h"
#include "storage/state/keys.h"

namespace braid::state {

inline constexpr char kEscape = '\x00';
inline constexpr char kEscapedZero = '\xFF';
inline constexpr char kTerminator = '\x01';

// Reads a key from the front; the first rule broken makes it fail for good.
class KeyReader {
 public:
  explicit KeyReader(std::string_view key) : reader_(key), key_(key) {}
  KeyReader(std::string_view key, KeyFamily expected) : KeyReader(key) { family(expected); }

  void family(KeyFamily expected) {
    if (reader_.u8() != static_cast<std::uint8_t>(expected)) reader_.fail();
  }
  std::uint32_t u32() {
    const std::string_view bytes = reader_.raw(4);
    return reader_.failed() ? 0 : base::big_endian_u32(bytes);
  }
  std::uint64_t u64() {
    const std::string_view bytes = reader_.raw(8);
    return reader_.failed() ? 0 : base::big_endian_u64(bytes);
  }
  template <class Array>
  Array array() {
    return reader_.array<Array>();
  }
  TableId table() { return TableId{u64()}; }
  BranchIncarnation branch() { return BranchIncarnation{u64()}; }
  Position position() { return Position{~u64()}; }

  // Calls `keep` with each unescaped byte.
  template <class Keep>
  void id(Keep keep) {
    while (!reader_.failed()) {
      const char c = static_cast<char>(reader_.u8());
      if (c != kEscape) {
        if (!reader_.failed()) keep(c);
        continue;
      }
      const char marker = static_cast<char>(reader_.u8());
      if (marker == kTerminator && !reader_.failed()) return;
      if (marker != kEscapedZero) reader_.fail();
      if (!reader_.failed()) keep(kEscape);
    }
  }
  std::string id() {
    std::string out;
    id([&out](char c) { out.push_back(c); });
    return out;
  }
  void skip_id() {
    while (!reader_.failed()) {
      const std::string_view rest = key_.substr(reader_.offset());
      const std::size_t escape = std::min(rest.find(kEscape), rest.size());
      reader_.raw(escape + 1);
      const char marker = static_cast<char>(reader_.u8());
      if (marker == kTerminator && !reader_.failed()) return;
      if (marker != kEscapedZero) reader_.fail();
    }
  }

  // Skips what stands between the family byte and the position; fails for a family without one.
  void version_prefix() {
    const auto family = key_family_of(static_cast<char>(reader_.u8()));
    if (reader_.failed() || !family) return reader_.fail();
    switch (*family) {
      case KeyFamily::row: reader_.raw(16); return skip_id();
      case KeyFamily::mark: reader_.raw(25); return;
      case KeyFamily::unique: reader_.raw(20); return skip_id();
      case KeyFamily::index: reader_.raw(8); [[fallthrough]];
      case KeyFamily::out_adjacency:
      case KeyFamily::in_adjacency:
        reader_.raw(16);
        skip_id();
        return skip_id();
      case KeyFamily::domain_entry:
        skip_id();
        skip_id();
        return skip_id();
      case KeyFamily::erasure:
      case KeyFamily::catalog:
      case KeyFamily::domain_head:
      case KeyFamily::scope_head:
      case KeyFamily::branch:
      case KeyFamily::commit:
      case KeyFamily::idempotency:
      case KeyFamily::event:
      case KeyFamily::fold:
      case KeyFamily::intent:
      case KeyFamily::pin:
      case KeyFamily::recovery:
      case KeyFamily::meta: return reader_.fail();
    }
  }

  bool at_end() const { return !reader_.failed() && reader_.remaining() == 0; }
  Status finish(std::string_view what) const {
    const Status status = reader_.finish(what);
    if (!status) return status.error().with("key", base::hex(key_.substr(0, 64)));  // S5
    return Unit{};
  }
  /// Build `decoded` with braces, which read its parts from left to right.
  template <class Decoded>
  Result<Decoded> finish(std::string_view what, Decoded decoded) const {
    BRAID_TRY(finish(what));
    return decoded;
  }

 private:
  base::ByteReader reader_;
  std::string_view key_;
};

}  // namespace braid::state
