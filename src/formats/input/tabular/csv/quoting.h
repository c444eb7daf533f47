// SPDX-License-Identifier: Apache-2.0
// Tells quotes that enclose fields from quotes that are part of the text (docs/inputs/csv.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "formats/input/tabular/csv/splitter.h"

namespace braid::tabular::csv {

/// Whether a quoted field spans lines that would be rows of `width` fields without its two quotes.
bool may_hide_rows(const SplitRow& row, const std::vector<Cell>& cells, char delimiter,
                   std::size_t width);

/// What the first rows of a file show.
struct QuoteUse {
  Quoting quoting = Quoting::kDoubled;
  /// The lines above the first row that RFC 4180 does not read well.
  std::uint64_t lines = 0;
  bool has_quoted_fields = false;
  /// Most quoted fields that span lines do not resemble rows, so the writer quotes on purpose.
  bool has_long_texts = false;
};

/// `is_whole`: the file ends with `rows`.
QuoteUse detect_quote_use(std::string_view rows, bool is_whole, Dialect dialect, std::size_t width);

}  // namespace braid::tabular::csv
