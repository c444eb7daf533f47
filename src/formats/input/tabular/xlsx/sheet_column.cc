// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/xlsx/sheet_column.h"

#include <cmath>
#include <optional>
#include <utility>
#include <vector>

#include "base/temporal/calendar.h"
#include "base/util/ascii.h"
#include "formats/input/tabular/csv/csv_source.h"
#include "formats/input/tabular/csv/spelling.h"
#include "formats/input/tabular/written_amount.h"
#include "formats/input/tabular/written_number.h"

namespace braid::tabular::xlsx {
namespace {

/// Null unless the value is plain text.
const std::string* text_in(const Value& value) {
  return value.tag() == Value::Tag::kNone ? value.as<std::string>() : nullptr;
}

/// Whether the text is like 1.500.
bool may_group_with_point(std::string_view text) {
  text = base::trim_blanks(text);
  return text.find('.') != std::string_view::npos && plain_number(text, '.') &&
         plain_number(text, ',');
}

void append_csv_field(std::string_view text, std::string& out) {
  out += '"';
  for (const char c : text) out.append(c == '"' ? 2 : 1, c);
  out += '"';
}

}  // namespace

void SheetColumn::add(const SheetCell& cell, std::uint32_t row, const ValueOptions& options) {
  constexpr std::int64_t kMsPerDay = 86'400'000;
  const Value& value = cell.value;
  values_.add(value, row, options);
  has_code_ = has_code_ || cell.is_code;
  has_text_cell_ = has_text_cell_ || text_in(value) != nullptr;
  if (!cell.unit.empty()) {
    units_.insert(cell.unit);
  } else if (const auto* const real = value.as<double>()) {
    has_large_number_ = has_large_number_ || std::abs(*real) > 1;
  } else if (const auto* const whole = value.as<std::int64_t>()) {
    has_large_number_ = has_large_number_ || *whole > 1 || *whole < -1;
  } else if (value.is<Date>() || value.is<DateTime>()) {
    const std::int64_t days =
        value.is<Date>() ? value.as<Date>()->days : value.as<DateTime>()->ms / kMsPerDay;
    has_date_ = true;
    has_day_above_12_ = has_day_above_12_ || temporal::civil_date(days).day > 12;
  }
}

bool SheetColumn::reads_text() const {
  // A spreadsheet that expects the other order swaps day and month where it can, and keeps the
  // other dates as text.
  const bool may_be_swapped = has_date_ && !has_day_above_12_ && values_.has_local_dates();
  return has_text_cell_ && values_.has_text() && !has_code_ && !may_be_swapped;
}

Column SheetColumn::column(std::string name, bool is_stated, const ValueOptions& options,
                           load::Warnings& warnings) const {
  Column out{.name = std::move(name), .values = options, .has_sheet_text = reads_text()};
  if (!out.has_sheet_text && (values_.kind() || !is_stated))
    out = values_.column(out.name, options, warnings);
  if (units_.size() == 1 && (*units_.begin() != kPercentUnit || !has_large_number_))
    out.format_unit = *units_.begin();
  return out;
}

Status detect_text_spelling(const NextSheetRow& next, const SheetInput& in, Columns& columns) {
  std::string rows;
  std::vector<bool> may_group(columns.size());
  while (rows.size() < csv::kChunkBytes) {
    ValueRow row;
    BRAID_ASSIGN(const bool has_row, next(row));
    if (!has_row) break;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const std::string* const text = columns[i].has_sheet_text ? text_in(row.values[i]) : nullptr;
      if (text != nullptr) append_csv_field(*text, rows);
      if (text != nullptr && may_group_with_point(*text)) may_group[i] = true;
      rows += i + 1 < columns.size() ? ',' : '\n';
    }
  }
  Columns spelled = columns;
  // A stored option yields to the rows.
  const Reading& planned = in.input.planned;
  const std::optional<InputOrigin>& origin = in.input.options.origin;
  const bool has_stored_mark = planned.decimal_mark != 0 && origin &&
                               !has_option(origin->options, "decimal_mark") &&
                               !has_option(planned.stored.confirmed, "decimal_mark");
  for (Column& column : spelled) {
    if (has_stored_mark) column.values.decimal_mark = 0;
    if (planned.date_order != DateOrder::kDetect) column.values.date_order = DateOrder::kDetect;
  }
  Input sheet = in.input;
  sheet.name = in.source_name;
  BRAID_TRY(csv::detect_spelling(rows, {}, sheet, spelled, in.warnings));
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (!columns[i].has_sheet_text) continue;
    columns[i] = std::move(spelled[i]);
    // A sheet has no delimiter that could suggest its decimal mark.
    if (may_group[i] && columns[i].values.decimal_mark == 0) columns[i].may_group_with_point = true;
  }
  return Unit{};
}

}  // namespace braid::tabular::xlsx
