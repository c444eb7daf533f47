// SPDX-License-Identifier: Apache-2.0
// Removes the row of totals from the end of a CSV file.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "formats/input/tabular/column_totals.h"
#include "formats/input/tabular/csv/layout.h"
#include "formats/input/tabular/lookahead.h"

namespace braid::tabular::csv {

/// The sums are added on the thread that reads the file. If the end of the file can be read ahead,
/// they are added only if it looks like a total.
class TotalRow {
 public:
  /// All arguments outlive the object.
  TotalRow(const Input& input, const Layout& layout, load::Warnings& warnings)
      : input_(input), layout_(layout), warnings_(warnings) {}

  /// Returns false if the file is known to end otherwise.
  bool is_possible() const;
  /// The size of the next chunk: `size`, or all of `in` if no row follows those bytes.
  Result<std::size_t> extend_last_chunk(Lookahead& in, std::size_t size) const;
  /// Takes each chunk in order, with its first line. It shortens the last one if that has totals.
  void examine(std::string& chunk, std::uint64_t line, bool is_last);

 private:
  /// The last line that is neither empty nor a comment. It is empty if there is none.
  std::string_view last_line(std::string_view text) const;
  bool ends_like_totals(std::string_view text) const;

  const Input& input_;
  const Layout& layout_;
  load::Warnings& warnings_;
  ColumnTotals totals_;
};

}  // namespace braid::tabular::csv
