// SPDX-License-Identifier: Apache-2.0
// Finds the type and the unit of a sheet's column, and how its text cells are spelled.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include "formats/input/tabular/value_rows.h"
#include "formats/input/tabular/xlsx/sheet_reader.h"
#include "formats/input/tabular/xlsx/sheet_table.h"

namespace braid::tabular::xlsx {

class SheetColumn {
 public:
  /// Requires: the cell has a value.
  void add(const SheetCell& cell, std::uint32_t row, const ValueOptions& options);
  /// `is_stated`: an option or the plan gives it a type.
  Column column(std::string name, bool is_stated, const ValueOptions& options,
                load::Warnings& warnings) const;

 private:
  bool reads_text() const;

  ValueTally values_;
  std::set<std::string_view> units_;
  bool has_text_cell_ = false;
  bool has_code_ = false;
  /// A number without a unit that is too large for the fraction of a percentage.
  bool has_large_number_ = false;
  bool has_date_ = false;
  bool has_day_above_12_ = false;
};

using NextSheetRow = std::function<Result<bool>(ValueRow&)>;

/// Sets the decimal mark and the date order of the columns with text, as for a CSV file.
Status detect_text_spelling(const NextSheetRow& next, const SheetInput& in, Columns& columns);

}  // namespace braid::tabular::xlsx
