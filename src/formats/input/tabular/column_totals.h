// SPDX-License-Identifier: Apache-2.0
// Tells a row of totals from data, by comparing its numbers with the sums of their columns.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/input.h"
#include "formats/input/warnings.h"

namespace braid::tabular {

/// The text of each cell of a row. A missing value is empty.
using CellTexts = std::span<const std::string_view>;

/// Whether a cell has a word such as Total, or the row has no value in its first column.
bool may_be_total_row(CellTexts row);

class ColumnTotals {
 public:
  void add(CellTexts row);
  /// Whether the last row of a table is left out, given that all other rows were added.
  /// `open_sums`: its formulas for sums have no result. Fills the kind and the message of `note`,
  /// unless the row needs none.
  bool skips(CellTexts row, RowChoice choice, load::Warning& note, bool open_sums = false) const;

 private:
  /// The numbers of a column, as one decimal mark reads them.
  struct Sum {
    long double value = 0;
    /// How much the rounding of the numbers may have changed the sum.
    double rounding = 0;
    std::uint64_t count = 0;
    /// The column has a number that needs the other mark.
    bool is_refuted = false;
  };
  enum class Fit : std::uint8_t { kNoNumber, kOther, kNeutral, kSum };

  Fit fit_of(std::size_t column, std::string_view text) const;
  bool holds_sums(CellTexts row, bool open_sums) const;

  /// For each column, with a decimal point and with a decimal comma.
  std::vector<std::array<Sum, 2>> sums_;
  std::uint64_t rows_ = 0;
  bool has_gap_in_first_column_ = false;
};

}  // namespace braid::tabular
