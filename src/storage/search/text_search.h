// SPDX-License-Identifier: Apache-2.0
// Finds the rows that match a text query, with their BM25 scores. All statistics count only the
// rows of the snapshot, so a score does not depend on how those rows are stored.
// Layer: search. Threads: any.
#pragma once

#include "storage/search/text_view.h"

namespace braid::search {

inline constexpr std::size_t kQueryBytesMax = 65'536;
inline constexpr std::size_t kQueryWordsMax = 1'024;
inline constexpr std::int64_t kEditsMax = 4;

Error long_query(std::string_view unit, std::size_t limit);

// The parameters of BM25.
inline constexpr double kSaturation = 1.2;     // k1
inline constexpr double kLengthWeight = 0.75;  // b

struct TextQuery {
  enum class Mode : std::uint8_t { any, all, phrase, prefix, fuzzy };
  std::string text;
  Mode mode = Mode::any;
  std::size_t edits = 2;
  friend bool operator==(const TextQuery&, const TextQuery&) = default;
};
Result<TextQuery::Mode> text_mode_named(std::string_view name);

/// Sorted by row. Every score is positive.
Result<std::vector<Hit>> find_text(const TextView& view, const TextQuery& query,
                                   const MayGoOn& may_go_on);

}  // namespace braid::search
