// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/written_values.h"

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/python_literal.h"
#include "formats/input/tabular/written_amount.h"
#include "formats/input/tabular/written_number.h"
#include "formats/input/written_time.h"

namespace braid::tabular {
namespace candidate {
namespace {

constexpr Set kNumbers = kSigned | kFloat;
constexpr Set kLists = (kScalars << kListShift) | kStringList;
constexpr Set kWritten = kNumbers | kDate | kDateTime | kLists | kDocument;

/// 12.00 is a float, although an integer would hold it.
Set of_written_number(std::string_view text, const Column& column) {
  const auto number = plain_number(text, column.values.decimal_mark == ',' ? ',' : '.');
  return number && number->find_first_of(".e") == std::string::npos ? kNumbers : kFloat;
}

/// Nothing for JSON, and for text such as [555 1234] and (38,40), which people write too.
Set of_python(std::string_view text) {
  if (text.empty() || std::string_view("])}").find(text.back()) == std::string_view::npos) return 0;
  const bool is_marked =
      text.find_first_of("'\"") != std::string_view::npos ||
      text.find(", ") != std::string_view::npos || text.starts_with("array(") ||
      (text.starts_with('[') && text.find_first_of(".TF") != std::string_view::npos);
  if (!is_marked || (of_json(text) & kLists) != 0) return 0;
  const auto json = python_as_json(text);
  if (!json) return 0;
  return of_json(*json) & (text.starts_with('[') ? kLists | kDocument : kLists);
}

/// For a text that is not written in one of these ways.
Set of_ordinary(const Cell& cell, std::string_view text, const Column& column) {
  const Set types = of_text(text);
  if ((types & kFloat) == 0) return cell.kind == Cell::Kind::kString ? types & kLists : types;
  if (column.comma != Column::Comma::kDecimal && text.find(',') != std::string_view::npos) return 0;
  return base::is_digits(text) ? kNumbers : of_written_number(text, column);
}

}  // namespace
}  // namespace candidate

bool is_short_date(std::string_view text) {
  if (text.size() < 6 || !base::is_digit(text.front()) ||
      (text.find_first_of("/-") == std::string_view::npos && (text[2] != '.' || text[5] != '.')))
    return false;
  const auto time = load::split_time(text);
  return time && time->has_short_year;
}

candidate::Set WrittenValues::read_written(std::string_view text, const HeaderField& field,
                                           const Column& column) {
  if (field.role == ColumnRole::kId || field.key == "id") return 0;
  if (const auto amount = evident_amount(text, column.has_money)) {
    if (unit_.empty()) unit_ = amount->unit;
    has_several_units_ = !amount->unit.empty() && amount->unit != unit_;
    if (amount->unit == kPercentUnit) return candidate::kFloat;
    has_plain_number_ = has_plain_number_ || amount->unit.empty();
    return candidate::of_written_number(amount->number, column);
  }
  if (column.values.years_from == 0 || !is_short_date(text)) return candidate::of_python(text);
  return candidate::kDateTime | (text.find(':') == std::string_view::npos ? candidate::kDate : 0);
}

void WrittenValues::add(const Cell& cell, const HeaderField& field, const Column& column,
                        std::uint64_t line, candidate::Set plain) {
  if (!is_started_) types_ = plain & candidate::kWritten;
  if (types_ == 0) return;
  const bool is_string = cell.kind == Cell::Kind::kString;
  const bool has_text = cell.kind <= Cell::Kind::kString;
  const std::string_view text = base::trim_blanks(cell.text);
  is_started_ = is_started_ || is_string;
  if (is_string && (text.empty() || marks_missing_value(text))) {
    ++missing_;
    return;
  }
  candidate::Set shown = has_text ? read_written(text, field, column) : 0;
  if (shown != 0) {
    is_started_ = has_written_ = true;
  } else {
    has_typed_number_ = has_typed_number_ || !has_text;
    has_plain_number_ = has_plain_number_ ||
                        (cell.kind == Cell::Kind::kValue && column.format_unit != kPercentUnit) ||
                        text.find_first_of("123456789") != std::string_view::npos;
    if (!is_started_) return;
    shown = has_text ? candidate::of_ordinary(cell, text, column) : candidate::of_cell(cell);
  }
  // A string stays one in a document.
  types_ &= is_string ? shown & ~candidate::kDocument : shown;
  if (has_several_units_ || (unit_ == kPercentUnit && has_plain_number_)) {
    give_up(cell, line, "has another unit than its other values; write them all in one unit");
  } else if (types_ == 0) {
    give_up(cell, line,
            "is unlike its other values; if it means a missing value, name it with <null>"_refs);
  } else if (!has_text || !base::is_digits(text)) {
    try_types(cell, column, line);
  }
}

void WrittenValues::try_types(const Cell& cell, const Column& column, std::uint64_t line) {
  load::Warnings repeated_later;
  for (candidate::Set rest = types_; rest != 0; rest &= rest - 1) {
    const unsigned index = candidate::first_of(rest);
    Value value;
    const auto problem =
        read_cell(cell, column, candidate::type_at(index), line, repeated_later, value);
    if (problem) types_ &= ~(1U << index);
    if (!problem || types_ != 0) continue;
    give_up(cell, line,
            fmt::format("cannot be read ({}); {}", problem->message,
                        problem->remedy.empty() ? "correct the value" : problem->remedy));
  }
}

void WrittenValues::give_up(const Cell& cell, std::uint64_t line, const std::string& cause) {
  types_ = 0;
  if (!has_written_) return;
  std::string buffer;
  misfit_ = {.kind = "mixed_values",
             .message = fmt::format("\"{}\" {}", excerpt_of(cell_text(cell, buffer)), cause),
             .line = line};
}

std::optional<columnar::PropertyType> WrittenValues::type() const {
  const bool has_gaps = missing_ > 0 && has_typed_number_;
  const candidate::Set types = has_written_ ? types_ : has_gaps ? types_ & candidate::kNumbers : 0;
  if (types == 0) return std::nullopt;
  return candidate::type_at(candidate::first_of(types));
}

}  // namespace braid::tabular
