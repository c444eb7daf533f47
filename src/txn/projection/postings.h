// SPDX-License-Identifier: Apache-2.0
// A sorted array of (key, log position) pairs, in blocks with a checksum each.
// Threads: pure functions.
#pragma once

#include <compare>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/ids.h"
#include "braid/result.h"

namespace braid::projection {

struct Posting {
  std::uint64_t key = 0;
  Position position;
  friend auto operator<=>(const Posting&, const Posting&) = default;
};
inline constexpr std::size_t kPostingBytes = 16;

/// Both ends are included.
struct KeyRange {
  std::uint64_t low = 0;
  std::uint64_t high = UINT64_MAX;
  bool contains(std::uint64_t key) const { return low <= key && key <= high; }
};

/// Requires: the postings are sorted and distinct.
std::string encode_postings(std::span<const Posting> postings);
/// Finds the range by binary search. `corrupt` if a block that it reads is damaged.
Result<std::vector<Posting>> read_postings(std::string_view bytes, const KeyRange& range);

}  // namespace braid::projection
