// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/xlsx/sheet_reader.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "base/util/ascii.h"
#include "formats/input/tabular/written_amount.h"
#include "formats/input/time_reader.h"

namespace braid::tabular::xlsx {
namespace {

constexpr std::uint32_t kSheetColumnsMax = 16'384;
constexpr std::uint32_t kSheetRowsMax = 1U << 24U;

struct CellPosition {
  std::uint32_t row = 0;
  std::uint32_t column = 0;
};

std::optional<CellPosition> parse_address(std::string_view text) {
  std::uint32_t column = 0;
  for (; !text.empty() && base::is_letter(text.front()); text.remove_prefix(1)) {
    column = (column * 26) + static_cast<std::uint32_t>(base::to_lower(text.front()) - 'a' + 1);
    if (column > kSheetColumnsMax) return std::nullopt;
  }
  const auto row = base::parse_number<std::uint32_t>(text);
  if (column == 0 || !row || *row > kSheetRowsMax) return std::nullopt;
  return CellPosition{*row, column - 1};
}

/// A time of day or a duration stays text.
Value iso_value(std::string_view text, bool shows_time) {
  const ValueOptions options;
  load::Warnings below_milliseconds;  // noise of the binary fraction that the text was made from
  const load::ValueContext context{options, below_milliseconds};
  Value time;
  if (!shows_time && !load::read_time(text, columnar::ScalarKind::date, context, time)) return time;
  if (!load::read_time(text, columnar::ScalarKind::date_time, context, time)) return time;
  return std::string(text);
}

bool may_be_rounded_integer(const Value& value) {
  const auto* const whole = value.as<std::int64_t>();
  if (whole == nullptr && !value.is<double>()) return false;
  const double size =
      std::abs(whole != nullptr ? static_cast<double>(*whole) : *value.as<double>());
  return size >= 1e15 && size < 1e24;
}

}  // namespace

SheetReader::SheetReader(std::unique_ptr<XmlReader> xml, const Workbook& book, const Input& input)
    : xml_(std::move(xml)), book_(book), input_(input) {}

Result<bool> SheetReader::next(SheetRow& row) {
  for (;;) {
    BRAID_ASSIGN(const XmlEvent* const element, xml_->next_child(is_in_rows_ ? 2 : 1));
    if (element == nullptr) {
      if (std::exchange(is_in_rows_, false)) continue;
      BRAID_TRY(xml_->next_child(0));  // verifies the checksum
      return false;
    }
    if (!is_in_rows_) {
      is_in_rows_ = element->name == "sheetData";
      if (element->name == "mergeCells") BRAID_TRY(read_merged());
    } else if (element->name == "row") {
      BRAID_TRY(read_row(*element, row));
      if (!row.cells.empty()) return true;
    }
  }
}

Status SheetReader::read_merged() {
  return for_each_child(*xml_, 2, [&](const XmlEvent& element) -> Status {
    const std::string_view range = element.attribute("ref").value_or("");
    const auto first = parse_address(range.substr(0, range.find(':')));
    const auto last = parse_address(range.substr(range.find(':') + 1));
    if (!first || !last) return damaged_workbook("a range of merged cells is malformed");
    merged_.push_back({first->row, first->column, last->row, last->column});
    return check_held_bytes(merged_.size() * 8 * sizeof(CellRange), input_, "merged cells");
  });
}

Status SheetReader::read_row(const XmlEvent& element, SheetRow& row) {
  const auto stated = element.attribute("r");
  const bool is_numbered = stated.has_value();
  row = {
      .number = stated ? base::parse_number<std::uint32_t>(*stated).value_or(0) : row_number_ + 1,
      .is_hidden = is_set(element, "hidden")};
  std::uint32_t column = 0;
  const auto add = [&](const XmlEvent& cell) -> Status {
    if (cell.name != "c") return Unit{};
    const auto address = cell.attribute("r");
    const auto at = address ? parse_address(*address) : CellPosition{row.number, column};
    if (at && !is_numbered && column == 0) row.number = at->row;
    if (!at || at->row != row.number || at->column < column || at->column >= kSheetColumnsMax)
      return damaged_workbook("a cell is out of order or out of range").with("line", row.number);
    column = at->column + 1;
    return read_cell(cell, at->column, row);
  };
  BRAID_TRY(for_each_child(*xml_, 3, add));
  if (row.number <= row_number_ || row.number > kSheetRowsMax)
    return damaged_workbook("a row is out of order or out of range").with("line", row.number);
  row_number_ = row.number;
  return Unit{};
}

Status SheetReader::read_cell(const XmlEvent& element, std::uint32_t column, SheetRow& row) {
  const std::string type(element.attribute("t").value_or("n"));
  const auto style = base::parse_number<std::uint32_t>(element.attribute("s").value_or("0"));
  std::optional<std::string> stored;
  std::optional<std::string> formula;
  SheetCell cell{.column = column};
  const auto read_child = [&](const XmlEvent& child) -> Status {
    if (child.name == "v") {
      BRAID_ASSIGN(stored, xml_->read_text());
    } else if (child.name == "f") {
      BRAID_ASSIGN(formula, xml_->read_text());
    } else if (child.name == "is") {
      BRAID_ASSIGN(cell.value, read_rich_text(*xml_, 5));
    }
    return Unit{};
  };
  BRAID_TRY(for_each_child(*xml_, 4, read_child));
  if (cell.value.is_null() && stored && (!stored->empty() || type == "str")) {
    cell.value = value_of(type, style.value_or(0), *stored);
    if (type == "n" && style && *style < book_.styles.size()) {
      const auto custom = book_.formats.find(book_.styles[*style]);
      if (custom != book_.formats.end()) {
        cell.unit = custom->second.unit;
        cell.is_code = custom->second.kind == NumberFormat::Kind::kPadded;
      } else if (built_in_format(book_.styles[*style]).unit == kPercentUnit) {
        cell.unit = kPercentUnit;
      }
    }
    if (formula && book_.needs_calculation && stored == "0")
      cell.flaw = SheetCell::Flaw::kPlaceholder;
    if (may_be_rounded_integer(cell.value)) cell.flaw = SheetCell::Flaw::kRounded;
    if (cell.value.is_null())
      cell = {column, *stored, type == "e" ? SheetCell::Flaw::kError : SheetCell::Flaw::kInvalid};
  }
  if (formula) {
    ++row.formulas;
    if (formula->starts_with("SUM(") || formula->starts_with("SUBTOTAL(")) ++row.sums;
    if (cell.value.is_null()) cell = {column, '=' + *formula, SheetCell::Flaw::kUncomputed};
  }
  const auto* const text = cell.value.as<std::string>();
  if (cell.value.is_null() || (text != nullptr && text->empty())) return Unit{};
  if (type == "s" && text != nullptr) BRAID_TRY(count_shared(text->size()));
  row.size_bytes += sizeof cell + (text != nullptr ? text->size() : 0);
  row.cells.push_back(std::move(cell));
  if (row.size_bytes <= input_.record_bytes_max) return Unit{};
  return Error(ErrorCode::resource_limit, "the row is too large")
      .with("line", row.number)
      .with("limit", input_.record_bytes_max);
}

Status SheetReader::count_shared(std::size_t bytes) {
  constexpr std::size_t kFreeCellBytes = 4'096;
  constexpr std::uint64_t kLongSharedBytesMax = std::uint64_t{1} << 30U;
  if (bytes <= kFreeCellBytes) return Unit{};
  long_shared_bytes_ += bytes - kFreeCellBytes;
  const std::uint64_t limit = std::max<std::uint64_t>(kLongSharedBytesMax, input_.memory_bytes);
  if (long_shared_bytes_ <= limit) return input_.poll();
  return Error(ErrorCode::resource_limit, "the sheet repeats long texts too often")
      .with("limit", limit)
      .with("remedy", "raise <memory>, or save each sheet as CSV"_refs);
}

Value SheetReader::value_of(std::string_view type, std::uint32_t style,
                            std::string_view text) const {
  if (type == "str" || type == "inlineStr") return unescaped_text(text);
  text = base::trim(text);
  if (type == "s") {
    const auto index = base::parse_number<std::size_t>(text);
    return index && *index < book_.strings.size() ? Value(book_.strings[*index]) : Value();
  }
  if (type == "b" && base::is_one_of(text, {"1", "true"})) return true;
  if (type == "b" && base::is_one_of(text, {"0", "false"})) return false;
  if ((type != "n" && type != "d") || style >= book_.styles.size()) return {};
  const auto custom = book_.formats.find(book_.styles[style]);
  const NumberFormat format =
      custom != book_.formats.end() ? custom->second : built_in_format(book_.styles[style]);
  if (type == "d") return iso_value(text, format.kind == NumberFormat::Kind::kDateTime);
  return formatted_value(text, format, book_.is_1904);
}

std::string cell_address(std::uint32_t row, std::uint32_t column) {
  std::string out = std::to_string(row);
  for (std::uint32_t rest = column + 1; rest > 0; rest = (rest - 1) / 26)
    out.insert(out.begin(), static_cast<char>('A' + ((rest - 1) % 26)));
  return out;
}

}  // namespace braid::tabular::xlsx
