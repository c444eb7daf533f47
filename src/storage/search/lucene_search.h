// SPDX-License-Identifier: Apache-2.0
// Evaluates a Lucene query on the inverted indexes of several properties and tables. As in
// text_search.h, the statistics count only the visible rows of the snapshot.
// Layer: search. Threads: pure functions.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "storage/search/lucene_query.h"
#include "storage/search/text_view.h"

namespace braid::search {

/// One property of a full-text index.
struct TextProperty {
  std::string_view name;
  /// One for each table; null if that lacks the property.
  std::vector<std::shared_ptr<const TextView>> views = {};
};

struct IndexHit {
  /// The position of the table in the high half, and the row in the low half.
  std::uint64_t key = 0;
  double score = 0;

  static std::uint64_t key_of(std::size_t table, RowNumber row) { return (table << 32U) | row; }
  std::size_t table() const { return key >> 32U; }
  RowNumber row() const { return static_cast<RowNumber>(key); }
};

/// Told the steps taken since the last call, and the memory in use. An error ends the search.
using SearchMeter = std::function<Status(std::size_t steps, std::size_t bytes)>;

/// Sorted by key. The scores are rounded to F32. `language` analyzes the query.
Result<std::vector<IndexHit>> find_lucene(const LuceneQuery& query,
                                          std::span<const TextProperty> properties,
                                          std::string_view language, const SearchMeter& meter);

}  // namespace braid::search
