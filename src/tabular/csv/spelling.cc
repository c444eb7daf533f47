// SPDX-License-Identifier: Apache-2.0
#include "tabular/csv/spelling.h"

#include <cstddef>
#include <vector>

#include "load/ascii.h"
#include "load/written_time.h"
#include "tabular/csv/splitter.h"
#include "tabular/written_number.h"

namespace braid::tabular::csv {
namespace {

/// Counts the values that can be read in only one way.
struct SpellingVotes {
  std::size_t point = 0;
  std::size_t comma = 0;
  std::size_t day_first = 0;
  std::size_t month_first = 0;
  /// Values that show that the column is neither numbers nor local dates.
  std::size_t other = 0;

  bool is_settled() const { return point + comma + day_first + month_first + other >= 100; }

  void add(std::string_view text) {
    if (text.empty() || load::ascii::is_digits(text) || is_missing_word(text)) return;
    if (const auto time = load::split_time(text)) {
      if (time->evident_order() == DateOrder::kDayFirst) ++day_first;
      if (time->evident_order() == DateOrder::kMonthFirst) ++month_first;
      if (time->local_separator == 0) ++other;
      return;
    }
    const bool fits_point = plain_number(text, '.').has_value();
    const bool fits_comma = plain_number(text, ',').has_value();
    if (fits_point != fits_comma) ++(fits_point ? point : comma);
    if (!fits_point && !fits_comma) ++other;
  }
};

void apply_votes(const SpellingVotes& own, const SpellingVotes& file, char delimiter,
                 Column& column) {
  ValueOptions& values = column.values;
  if (values.date_order == DateOrder::kDetect) {
    const bool file_agrees = file.day_first == 0 || file.month_first == 0;
    const SpellingVotes& votes = file_agrees ? file : own;
    if (votes.day_first + votes.month_first > 0)
      values.date_order =
          votes.day_first >= votes.month_first ? DateOrder::kDayFirst : DateOrder::kMonthFirst;
  }
  if (values.decimal_mark != 0) return;
  if (own.point + own.comma > 0) {
    values.decimal_mark = own.point >= own.comma ? '.' : ',';
  } else if (file.point > 0 && file.comma == 0) {
    values.decimal_mark = '.';
  } else if (file.comma > 0 && file.point == 0 && delimiter == ';') {
    values.decimal_mark = ',';
  } else {
    column.may_group_with_point = delimiter == ';' || file.comma > 0;
  }
}

}  // namespace

void detect_spelling(std::string_view rows, char delimiter, Columns& columns) {
  std::vector<SpellingVotes> votes(columns.size());
  Splitter splitter(rows, delimiter);
  std::vector<Cell> cells;
  for (SplitRow row; splitter.next(row, cells);) {
    if (cells.size() < columns.size() || row.filled > columns.size()) continue;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (!votes[i].is_settled()) votes[i].add(load::ascii::trim(cells[i].text));
    }
  }
  SpellingVotes file;
  for (const SpellingVotes& column : votes) {
    file.day_first += column.day_first;
    file.month_first += column.month_first;
    if (column.other > 0) continue;
    file.point += column.point;
    file.comma += column.comma;
  }
  for (std::size_t i = 0; i < columns.size(); ++i)
    apply_votes(votes[i], file, delimiter, columns[i]);
}

}  // namespace braid::tabular::csv
