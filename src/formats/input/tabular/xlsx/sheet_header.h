// SPDX-License-Identifier: Apache-2.0
// Finds the title rows and the header among the first rows of a sheet.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "formats/input/tabular/open_input.h"
#include "formats/input/tabular/xlsx/sheet_reader.h"

namespace braid::tabular::xlsx {

struct SheetHeader {
  /// By column; empty if there is no header.
  std::map<std::uint32_t, std::string> names;
  /// The rows up to this number are not data.
  std::uint32_t last_row = 0;
};

/// Requires: `rows` is not empty, and begins below CsvOptions::skip_lines.
Result<SheetHeader> find_sheet_header(std::span<const SheetRow> rows,
                                      std::span<const CellRange> merged, const CsvOptions& options,
                                      load::Warnings& warnings);

/// The number of rows above the one with most names of Reading::header, which is preferably in its
/// planned place. If there is none, the number in the plan.
std::optional<std::uint32_t> rows_above_header(std::span<const SheetRow> rows,
                                               const Reading& planned);

/// The value as text, without spaces around it.
std::string shown_text(const SheetCell& cell);

}  // namespace braid::tabular::xlsx
