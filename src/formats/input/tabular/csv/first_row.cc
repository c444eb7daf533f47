// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/first_row.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "base/util/ascii.h"
#include "formats/input/tabular/csv/edge_list.h"
#include "formats/input/tabular/written_number.h"
#include "formats/input/written_time.h"

namespace braid::tabular::csv {
namespace {

/// A field of the first row, and counts of the values below it.
struct HeadedColumn {
  std::string head;
  std::size_t filled = 0;
  std::size_t values = 0;
  std::size_t integers = 0;
  std::size_t periods = 0;
  std::size_t same_forms = 0;
};

bool is_year_or_date(std::string_view text) {
  if (base::is_digits(text)) return text.size() == 4 && text >= "1700" && text <= "2200";
  return !plain_number(text, '.') && !plain_number(text, ',') && load::split_time(text);
}

/// What ids of one kind share: "/" of /m/02, "http:" of a URL, "Q" of Q42. Empty for a word.
std::string_view id_form(std::string_view text) {
  if (text.starts_with('/') || text.starts_with('<')) return text.substr(0, 1);
  if (const std::size_t at = text.find("://"); at != std::string_view::npos)
    return text.substr(0, at + 1);
  const std::size_t digit = std::min(text.find_first_of("0123456789"), text.size());
  return base::is_digits(text.substr(digit)) ? text.substr(0, digit) : "";
}

std::vector<HeadedColumn> headed_columns(std::string_view rows, Dialect dialect) {
  constexpr int kComparedRows = 100;
  Splitter splitter(rows, dialect);
  SplitRow row;
  std::vector<Cell> cells;
  splitter.next(row, cells);
  std::vector<HeadedColumn> columns;
  for (const Cell& cell : cells) columns.push_back({.head = std::string(cell.text)});
  const std::string_view first = row.text;
  for (int count = 0; count < kComparedRows && splitter.next(row, cells); ++count) {
    if (row.text.ends_with(first)) continue;  // a repeated header
    for (std::size_t i = 0; i < std::min(cells.size(), columns.size()); ++i) {
      const std::string_view text = cells[i].text;
      HeadedColumn& column = columns[i];
      if (text.empty() || is_missing_word(text)) continue;
      ++column.filled;
      if (is_number_or_date(text)) ++column.values;
      if (base::is_digits(text)) ++column.integers;
      if (is_year_or_date(text)) ++column.periods;
      if (!id_form(text).empty() && id_form(text) == id_form(column.head)) ++column.same_forms;
    }
  }
  return columns;
}

/// pandas numbers the columns of a frame that has no names, after the unnamed index.
bool counts_columns(const std::vector<HeadedColumn>& columns) {
  const std::size_t first = columns.front().head.empty() ? 1 : 0;
  for (std::size_t i = first; i < columns.size(); ++i) {
    if (columns[i].head != std::to_string(i - first)) return false;
  }
  return columns.front().filled > 0 &&
         (first == 1 || (columns.size() > 1 && columns[0].integers + columns[1].integers == 0));
}

}  // namespace

bool is_usual_column_name(std::string_view name) {
  return base::is_one_of(name, {"name", "key", "source", "start", "type", "label", "value", "title",
                                "code", "text", "word", "user", "email"});
}

bool is_number_or_date(std::string_view text) {
  return plain_number(text, '.') || plain_number(text, ',') || load::split_time(text);
}

bool has_numbered_header(std::string_view rows, Dialect dialect) {
  const std::vector<HeadedColumn> columns = headed_columns(rows, dialect);
  if (columns.empty()) return false;
  if (counts_columns(columns)) return true;
  HeadedColumn below;
  std::set<std::string_view> numbers;
  bool has_only_periods = true;
  bool has_name_above_numbers = false;
  for (const HeadedColumn& column : columns) {
    if (!is_number_or_date(column.head)) {
      if (column.filled > 1 && column.values == column.filled && !is_missing_word(column.head) &&
          std::ranges::any_of(column.head, base::is_letter))
        has_name_above_numbers = true;
      continue;
    }
    if (!numbers.insert(column.head).second) return false;
    has_only_periods = has_only_periods && is_year_or_date(column.head);
    below.filled += column.filled;
    below.integers += column.integers;
    below.periods += column.periods;
  }
  const std::string& first = columns.front().head;
  const bool begins_with_name = !is_number_or_date(first);
  const bool differs_in_kind = below.integers * 2 < below.filled;
  if (has_only_periods && below.periods * 4 < below.filled &&
      (differs_in_kind || (begins_with_name && numbers.size() > 1)))
    return true;
  const bool has_whole_numbers = std::ranges::all_of(numbers, base::is_digits);
  return begins_with_name && below.filled > 0 &&
         ((has_name_above_numbers && (has_whole_numbers || has_only_periods)) ||
          (has_whole_numbers && numbers.size() > 1 &&
           (first.empty() || is_usual_column_name(first))));
}

bool first_row_recurs(std::string_view rows, Dialect dialect) {
  const std::vector<HeadedColumn> columns = headed_columns(rows, dialect);
  std::set<std::string_view> unseen;
  bool has_same_forms = true;
  for (const HeadedColumn& column : columns) {
    if (is_usual_column_name(column.head) || column.values * 2 > column.filled) return false;
    if (!column.head.empty()) unseen.insert(column.head);
    has_same_forms = has_same_forms && column.same_forms * 2 > column.filled;
  }
  const std::size_t count = unseen.size();
  if (count < 2 || is_source_name(columns.front().head)) return false;
  if (has_same_forms) return true;
  Splitter splitter(rows, dialect);
  SplitRow row;
  std::vector<Cell> cells;
  splitter.next(row, cells);
  const std::string_view first = row.text;
  // A triple's subject and object may be rare, but its predicate is not.
  const bool is_triple =
      count == 3 && columns.size() == 3 && dialect.delimiter != ',' && dialect.delimiter != ';';
  std::size_t predicates = 0;
  std::size_t recurrences = 0;
  while (splitter.next(row, cells)) {
    if (row.text.ends_with(first)) continue;  // a repeated header
    for (std::size_t i = 0; i < cells.size(); ++i) {
      // A label may name its column once, as `English` does in a list of languages.
      const bool is_own =
          i > 0 && i < columns.size() && columns[i].filled > 2 && cells[i].text == columns[i].head;
      if (!is_own || ++recurrences > 1) unseen.erase(cells[i].text);
    }
    if (cells.size() != 3 || columns.size() != 3) continue;
    if (cells[1].text == columns[1].head || (is_triple && cells[2].text == columns[2].head))
      ++predicates;
  }
  return unseen.size() * 2 <= count || (count == 3 && predicates > (is_triple ? 0U : 1U));
}

}  // namespace braid::tabular::csv
