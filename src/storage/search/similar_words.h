// SPDX-License-Identifier: Apache-2.0
// Finds the words of a sorted dictionary within a Levenshtein distance, in code points. It seeks
// past all words with a prefix that is already too far.
// Layer: search. Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "storage/search/field.h"

namespace braid::search {

struct FuzzyWord {
  std::string_view text;
  std::size_t edits = 0;
  /// Whether exchanging two adjacent code points is one edit.
  bool allows_swaps = false;
};

struct SimilarWord {
  std::uint32_t position = 0;
  /// 1 minus the edits for each code point of the shorter word.
  double similarity = 0;
};

/// By position. The words ascend by their UTF-8 bytes, may repeat, and outlive the call.
Result<std::vector<SimilarWord>> find_similar(
    const FuzzyWord& wanted, std::uint32_t count,
    const std::function<std::string_view(std::uint32_t)>& word_at, const MayGoOn& may_go_on);

}  // namespace braid::search
