// SPDX-License-Identifier: Apache-2.0
// Reads the cells of a sheet in order. Rows count from 1, and columns from 0.
// Layer: input.
// Threads: as the package.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "formats/input/tabular/xlsx/workbook.h"

namespace braid::tabular::xlsx {

struct SheetCell {
  enum class Flaw : std::uint8_t {
    kNone,
    kPlaceholder,  ///< a formula with the result 0, in a workbook that needs calculation
    kRounded,      ///< a number of more than 15 digits
    kError,        ///< such as #DIV/0!
    kUncomputed,   ///< a formula without a result
    kInvalid,      ///< not a value of its type or format
  };
  /// Otherwise `value` is the text to show in a message.
  bool has_value() const { return flaw < Flaw::kError; }

  std::uint32_t column = 0;
  Value value = {};
  Flaw flaw = Flaw::kNone;
  /// NumberFormat::unit of a number. It points into the workbook.
  std::string_view unit = {};
  /// The value is the text that the format of a number shows, such as 00501.
  bool is_code = false;
};

struct SheetRow {
  std::uint32_t number = 0;
  /// From left to right, without the empty ones.
  std::vector<SheetCell> cells = {};
  std::uint64_t size_bytes = 0;
  bool is_hidden = false;
  /// The number of formulas that begin with SUM or SUBTOTAL, and of all formulas.
  std::uint32_t sums = 0;
  std::uint32_t formulas = 0;
};

/// Inclusive.
struct CellRange {
  std::uint32_t top = 0;
  std::uint32_t left = 0;
  std::uint32_t bottom = 0;
  std::uint32_t right = 0;
};

class SheetReader {
 public:
  /// `book` and `input` outlive the reader.
  SheetReader(std::unique_ptr<XmlReader> xml, const Workbook& book, const Input& input);

  /// Reads the next row that is not empty. Returns false at the end, and must then not be called.
  Result<bool> next(SheetRow& row);
  /// Complete at the end of the sheet.
  const std::vector<CellRange>& merged() const { return merged_; }

 private:
  Status read_merged();
  /// For each cell that repeats a shared string.
  Status count_shared(std::size_t bytes);
  Status read_row(const XmlEvent& element, SheetRow& row);
  Status read_cell(const XmlEvent& element, std::uint32_t column, SheetRow& row);
  /// Returns null if the text is not valid.
  Value value_of(std::string_view type, std::uint32_t style, std::string_view text) const;

  std::unique_ptr<XmlReader> xml_;
  const Workbook& book_;
  const Input& input_;
  std::vector<CellRange> merged_;
  std::uint32_t row_number_ = 0;
  bool is_in_rows_ = false;
  std::uint64_t long_shared_bytes_ = 0;
};

/// Such as "B7".
std::string cell_address(std::uint32_t row, std::uint32_t column);

}  // namespace braid::tabular::xlsx
