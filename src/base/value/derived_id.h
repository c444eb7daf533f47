// SPDX-License-Identifier: Apache-2.0
// The id of a row that MERGE derives from its pattern (docs/formats/derived-ids.md).
// Threads: values.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/ids.h"

namespace braid::columnar {

struct DerivedId {
  /// The text of every derived id begins with it.
  static constexpr std::string_view kPrefix = "7Z";
  using Hash = std::array<std::uint8_t, 13>;

  /// The rows of one pattern share these two.
  Hash hash = {};
  std::uint8_t rows = 0;
  std::uint8_t position = 0;

  std::string text() const {
    Ulid id;
    id.bytes[0] = UINT8_MAX;
    std::ranges::copy(hash, id.bytes.begin() + 1);
    id.bytes[14] = rows;
    id.bytes[15] = position;
    return id.to_string();
  }

  static std::optional<DerivedId> parse(std::string_view id) {
    if (!id.starts_with(kPrefix)) return std::nullopt;
    const std::optional<Ulid> ulid = Ulid::parse(id);
    if (!ulid || ulid->bytes[15] >= ulid->bytes[14]) return std::nullopt;
    DerivedId out{{}, ulid->bytes[14], ulid->bytes[15]};
    std::copy_n(ulid->bytes.begin() + 1, out.hash.size(), out.hash.begin());
    return out;
  }
};

}  // namespace braid::columnar
