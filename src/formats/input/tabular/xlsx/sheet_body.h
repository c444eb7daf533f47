// SPDX-License-Identifier: Apache-2.0
// Decides which rows below the header of a sheet are data.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "formats/input/tabular/column_totals.h"
#include "formats/input/tabular/xlsx/sheet_header.h"
#include "formats/input/tabular/xlsx/sheet_table.h"

namespace braid::tabular::xlsx {

/// The rows that are data, by their numbers.
struct BodyRows {
  bool contains(std::uint32_t row) const {
    return row >= first && row <= last && !repeated_headers.contains(row);
  }

  std::uint32_t first = 0;
  std::uint32_t last = UINT32_MAX;
  std::set<std::uint32_t> repeated_headers = {};
};

/// Whether the row could be a repeated header or, as the last row, the totals.
bool may_repeat_header(const SheetRow& row, std::span<const SheetRow> sample);
bool may_hold_totals(const SheetRow& row, std::span<const SheetRow> sample);

class BodyScan {
 public:
  using Visit = std::function<void(const SheetRow&)>;
  /// `sample` has the first rows of the sheet. `visit` gets the rows that are data.
  BodyScan(const SheetInput& in, std::span<const SheetRow> sample, const SheetHeader& header,
           Visit visit);

  /// Takes the rows in order. Errors: `bad_request` for data below a gap, unless an option says
  /// what it is.
  Status add(const SheetRow& row);
  /// `is_whole`: the sheet has no further rows.
  Result<BodyRows> finish(bool is_whole);

 private:
  Status release();

  const SheetInput& in_;
  Visit visit_;
  std::vector<std::vector<std::string>> header_rows_;
  std::uint32_t first_column_ = 0;
  BodyRows rows_;
  ColumnTotals totals_;
  /// The latest row of data, which may turn out to be the totals.
  std::optional<SheetRow> held_;
  bool is_held_below_gap_ = false;
  std::uint32_t previous_row_ = 0;
};

}  // namespace braid::tabular::xlsx
