// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/spelling.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "base/util/ascii.h"
#include "base/util/warnings.h"
#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/written_number.h"
#include "formats/input/written_time.h"

namespace braid::tabular::csv {
namespace {

/// Whether the text may be a list of two integers.
bool may_be_pair(std::string_view text) {
  const std::size_t comma = text.find(',');
  return comma != std::string_view::npos && is_plain_integer(text.substr(0, comma)) &&
         is_plain_integer(text.substr(comma + 1));
}

/// Counts the values that can be read in only one way.
struct SpellingVotes {
  std::size_t point = 0;
  std::size_t comma = 0;
  std::size_t day_first = 0;
  std::size_t month_first = 0;
  /// Values that show that the column is neither numbers nor local dates.
  std::size_t other = 0;
  char date_separator = 0;
  bool has_commas = false;
  /// Some value, such as 1.200,50 or 3,05, has a comma that separates no elements of a list.
  bool has_sure_comma = false;
  /// Some value can be read in two ways.
  bool has_open_number = false;
  bool has_open_date = false;

  bool is_settled() const { return point + comma + day_first + month_first + other >= 100; }

  void add(std::string_view text) {
    if (text.empty() || base::is_digits(text) || marks_missing_value(text)) return;
    if (const auto time = load::split_time(text)) {
      if (time->evident_order() == DateOrder::kDayFirst) ++day_first;
      if (time->evident_order() == DateOrder::kMonthFirst) ++month_first;
      if (time->local_separator == 0) ++other;
      if (time->local_separator != 0 && time->day != time->month) has_open_date = true;
      if (date_separator == 0) date_separator = time->local_separator;
      return;
    }
    const bool fits_point = plain_number(text, '.').has_value();
    const bool fits_comma = plain_number(text, ',').has_value();
    if (fits_point != fits_comma) ++(fits_point ? point : comma);
    if (fits_comma && !fits_point && !may_be_pair(text)) has_sure_comma = true;
    if (!fits_point && !fits_comma) ++other;
    if (fits_point && fits_comma && text.find_first_of(".,") != std::string_view::npos)
      has_open_number = true;
    if ((fits_point || fits_comma) && text.find(',') != std::string_view::npos) has_commas = true;
  }
};

/// The date votes of `file` are those of the columns with the same separator as this one.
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
  column.has_commas = own.has_commas;
  if (values.decimal_mark != 0) return;
  if (own.point + own.comma > 0) {
    values.decimal_mark = own.point >= own.comma ? '.' : ',';
    if (values.decimal_mark == ',' && delimiter == ',' && !own.has_sure_comma)
      column.comma = Column::Comma::kDoubtful;
    if (values.decimal_mark == ',' && delimiter != ';' && file.point > own.point)
      column.comma = Column::Comma::kUnlikely;
  } else if (file.point > 0 && file.comma == 0) {
    values.decimal_mark = '.';
  } else if (file.comma > 0 && file.point == 0 && delimiter == ';') {
    values.decimal_mark = ',';
  } else {
    column.may_group_with_point = delimiter == ';' || file.comma > 0;
  }
}

/// One of the two questions that the votes decide.
struct Question {
  std::string_view first_word, second_word;
  std::size_t SpellingVotes::* first;
  std::size_t SpellingVotes::* second;
  bool SpellingVotes::* is_open;
  base::WarningCode kind;
  const char* message;
  const char* doubt;
};
constexpr Question kQuestions[] = {
    {".", ",", &SpellingVotes::point, &SpellingVotes::comma, &SpellingVotes::has_open_number,
     "decimal_mark",
     "the numbers have another decimal mark than the plan, and were read with theirs; "
     "<decimal_mark> confirms it"_refs,
     "the file has another delimiter than the plan, but its ambiguous numbers were read with the "
     "decimal mark of the plan; <decimal_mark> sets it"_refs},
    {"dmy", "mdy", &SpellingVotes::day_first, &SpellingVotes::month_first,
     &SpellingVotes::has_open_date, "date_order",
     "the dates have another order than the plan, and were read in theirs; <date_order> confirms "
     "it"_refs,
     "the file has another delimiter than the plan, but its ambiguous dates were read in the order "
     "of the plan; <date_order> sets it"_refs}};

/// A column without evidence votes as the plan says, unless the evidence of the others is all
/// against the plan. `is_other_layout`: another program may have written the file.
void add_planned_votes(const Question& question, const std::vector<std::string>& words,
                       const Columns& columns, const std::string& file, bool is_other_layout,
                       std::vector<SpellingVotes>& votes, load::Warnings& warnings) {
  bool agrees = false;
  bool disagrees = false;
  std::vector<std::size_t*> open;
  const Column* doubtful = nullptr;
  for (std::size_t i = 0; i < votes.size(); ++i) {
    const bool is_first = words[i] == question.first_word;
    const ValueOptions& given = columns[i].values;
    if ((!is_first && words[i] != question.second_word) ||
        (&question == kQuestions ? given.decimal_mark != 0
                                 : given.date_order != DateOrder::kDetect))
      continue;
    std::size_t& planned = votes[i].*(is_first ? question.first : question.second);
    const std::size_t other = votes[i].*(is_first ? question.second : question.first);
    if (planned + other == 0) {
      open.push_back(&planned);
      if (doubtful == nullptr && votes[i].*question.is_open) doubtful = &columns[i];
    } else if (planned >= other) {
      agrees = true;
      if (planned == other) ++planned;
    } else if (!std::exchange(disagrees, true)) {
      warnings.add({question.kind, question.message, file, 0, columns[i].name});
    }
  }
  if (disagrees && !agrees) return;
  if (is_other_layout && !agrees && doubtful != nullptr)
    warnings.add({question.kind, question.doubt, file, 0, doubtful->name});
  for (std::size_t* const count : open) *count = 1;
}

/// The argument of `spelling` for each column, or else the decimal mark of the table.
std::vector<std::string> planned_words(const Reading& planned, const Columns& columns,
                                       const std::vector<SpellingVotes>& votes) {
  const bool has_marks = std::ranges::any_of(
      planned.spellings, [](const auto& each) { return each.second.size() == 1; });
  std::vector<std::string> words(columns.size());
  for (std::size_t i = 0;
       i < columns.size() && (planned.decimal_mark != 0 || !planned.spellings.empty()); ++i) {
    const std::string& name = columns[i].name;
    const auto found =
        planned.spellings.find(name.empty() ? "column" + std::to_string(i + 1) : match_key(name));
    if (found != planned.spellings.end()) {
      words[i] = found->second;
    } else if (planned.decimal_mark != 0 && votes[i].other == 0 &&
               (!has_marks || votes[i].point + votes[i].comma == 0)) {
      words[i] = planned.decimal_mark;
    }
  }
  return words;
}

struct SpellingName {
  std::string_view name;
  char decimal_mark = 0;
  DateOrder date_order = DateOrder::kDetect;

  bool describes(const Column& column) const {
    if (decimal_mark == 0) return column.values.date_order == date_order;
    return column.values.decimal_mark == decimal_mark && (decimal_mark == ',' || column.has_commas);
  }
};
constexpr SpellingName kSpellingNames[] = {{" decimal-comma=", ','},
                                           {" decimal-point=", '.'},
                                           {" dmy=", 0, DateOrder::kDayFirst},
                                           {" mdy=", 0, DateOrder::kMonthFirst}};

}  // namespace

void detect_spelling(std::string_view rows, Dialect dialect, const Input& input, Columns& columns,
                     load::Warnings& warnings) {
  std::vector<SpellingVotes> votes(columns.size());
  Splitter splitter(rows, dialect);
  std::vector<Cell> cells;
  for (SplitRow row; splitter.next(row, cells);) {
    if (cells.size() < columns.size() || row.filled > columns.size()) continue;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (!votes[i].is_settled()) votes[i].add(base::trim_blanks(cells[i].text));
    }
  }
  const Reading& planned = input.planned;
  const std::vector<std::string> words = planned_words(planned, columns, votes);
  std::vector<std::string> orders = words;
  if (planned.date_order != DateOrder::kDetect)
    orders.assign(words.size(), planned.date_order == DateOrder::kDayFirst ? "dmy" : "mdy");
  const char delimiter = planned.csv.delimiter == 0 ? ',' : planned.csv.delimiter;
  const bool is_other_layout = columns.size() > 1 && dialect.delimiter != delimiter;
  for (const Question& question : kQuestions)
    add_planned_votes(question, &question == kQuestions ? words : orders, columns, input.name,
                      is_other_layout, votes, warnings);
  SpellingVotes file;
  std::map<char, SpellingVotes> dates;
  for (std::size_t i = 0; i < votes.size(); ++i) {
    const SpellingVotes& column = votes[i];
    dates[column.date_separator].day_first += column.day_first;
    dates[column.date_separator].month_first += column.month_first;
    if (column.other > 0) continue;
    file.point += column.point;
    if (dialect.delimiter != ',' || column.has_sure_comma || words[i] == ",")
      file.comma += column.comma;
  }
  for (std::size_t i = 0; i < columns.size(); ++i) {
    file.day_first = dates[votes[i].date_separator].day_first;
    file.month_first = dates[votes[i].date_separator].month_first;
    apply_votes(votes[i], file, dialect.delimiter, columns[i]);
    if (words[i] == ",") columns[i].comma = Column::Comma::kDecimal;
    if (planned.has_both_marks && columns[i].values.decimal_mark == 0)
      columns[i].may_group_with_point = true;
  }
}

std::string spelling_line(const Columns& columns) {
  std::string line;
  for (const SpellingName& spelling : kSpellingNames) {
    std::string_view separator = spelling.name;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (!spelling.describes(columns[i])) continue;
      line.append(separator).append(std::to_string(i + 1));
      separator = "+";
    }
  }
  return line.empty() ? line : std::string(kSpellingLinePrefix) + line;
}

bool apply_spelling_line(std::string_view line, Columns& columns) {
  line.remove_prefix(std::min(kSpellingLinePrefix.size(), line.size()));
  for (const SpellingName& spelling : kSpellingNames) {
    for (std::string_view separator = spelling.name; line.starts_with(separator); separator = "+") {
      line.remove_prefix(separator.size());
      std::size_t number = 0;
      const char* const end = std::from_chars(line.data(), line.data() + line.size(), number).ptr;
      if (number == 0 || number > columns.size()) return false;
      line.remove_prefix(static_cast<std::size_t>(end - line.data()));
      ValueOptions& values = columns[number - 1].values;
      if (values.decimal_mark == 0) values.decimal_mark = spelling.decimal_mark;
      if (values.date_order == DateOrder::kDetect) values.date_order = spelling.date_order;
    }
  }
  // A spreadsheet saves the line as a row with empty fields.
  return line.find_first_not_of("\" \t,;|\r\n") == std::string_view::npos;
}

}  // namespace braid::tabular::csv
