// SPDX-License-Identifier: Apache-2.0
// Finds the title rows and the header among the first rows of a sheet.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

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

/// The value as text, without spaces around it.
std::string shown_text(const SheetCell& cell);

}  // namespace braid::tabular::xlsx
