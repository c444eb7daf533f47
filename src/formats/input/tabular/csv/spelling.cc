// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/spelling.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/warnings.h"
#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/written_amount.h"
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
  /// The values that can be read in two ways.
  std::size_t open_numbers = 0;
  std::size_t open_dates = 0;
  /// Amounts count as `other`, because they decide only their own column.
  std::size_t amounts = 0;
  std::size_t point_amounts = 0;
  std::size_t comma_amounts = 0;

  bool is_settled() const { return point + comma + day_first + month_first + other >= 100; }

  void add(std::string_view text) {
    if (text.empty() || base::is_digits(text) || marks_missing_value(text)) return;
    if (const auto time = load::split_time(text)) {
      if (time->evident_order() == DateOrder::kDayFirst) ++day_first;
      if (time->evident_order() == DateOrder::kMonthFirst) ++month_first;
      if (time->local_separator == 0) ++other;
      if (time->local_separator != 0 && time->day != time->month) ++open_dates;
      if (date_separator == 0) date_separator = time->local_separator;
      return;
    }
    const bool fits_point = plain_number(text, '.').has_value();
    const bool fits_comma = plain_number(text, ',').has_value();
    if (fits_point != fits_comma) ++(fits_point ? point : comma);
    if (fits_comma && !fits_point && !may_be_pair(text)) has_sure_comma = true;
    if (!fits_point && !fits_comma) add_other(text);
    if (fits_point && fits_comma && text.find_first_of(".,") != std::string_view::npos)
      ++open_numbers;
    if ((fits_point || fits_comma) && text.find(',') != std::string_view::npos) has_commas = true;
  }

  void add_other(std::string_view text) {
    ++other;
    const auto amount = may_be_amount(text) ? split_amount(text) : std::nullopt;
    if (!amount) return;
    ++amounts;
    const bool fits_point = plain_number(amount->number, '.').has_value();
    if (fits_point != plain_number(amount->number, ',').has_value()) {
      ++(fits_point ? point_amounts : comma_amounts);
    } else if (amount->number.find_first_of(".,") != std::string::npos) {
      ++open_numbers;
    }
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

/// What the values of a column say about its decimal mark, or about its date order.
struct Evidence {
  /// By Question::words.
  std::array<std::size_t, 2> proofs{};
  std::size_t open = 0;
};

struct Question {
  const char* option;
  const char* subject;
  std::array<std::string_view, 2> words;
  std::array<std::size_t SpellingVotes::*, 2> votes;

  bool is_of_numbers() const { return words[0] == "."; }
  /// Text that only resembles numbers or dates now and then says nothing.
  Evidence evidence(const SpellingVotes& of) const {
    const Evidence all =
        is_of_numbers()
            ? Evidence{{of.point + of.point_amounts, of.comma + of.comma_amounts}, of.open_numbers}
            : Evidence{{of.day_first, of.month_first}, of.open_dates};
    const std::size_t others = of.other - (is_of_numbers() ? of.amounts : 0);
    return others > all.proofs[0] + all.proofs[1] + all.open ? Evidence() : all;
  }
  /// The index of the word that the column is read with. Nothing if it has none.
  std::optional<std::size_t> answer(const ValueOptions& values) const {
    if (is_of_numbers() ? values.decimal_mark == 0 : values.date_order == DateOrder::kDetect)
      return std::nullopt;
    if (is_of_numbers()) return values.decimal_mark == '.' ? 0U : 1U;
    return values.date_order == DateOrder::kDayFirst ? 0U : 1U;
  }
};
constexpr Question kQuestions[] = {
    {"decimal_mark", "decimal mark", {".", ","}, {&SpellingVotes::point, &SpellingVotes::comma}},
    {"date_order",
     "date order",
     {"dmy", "mdy"},
     {&SpellingVotes::day_first, &SpellingVotes::month_first}}};

/// How the file shows that another program may have written it. Empty if it does not.
std::string layout_change(const Input& input, const Columns& columns, char delimiter) {
  const Reading& planned = input.planned;
  if (columns.size() > 1 && !planned.delimiters.empty() &&
      planned.delimiters.find(delimiter) == std::string::npos)
    return "the file has another delimiter";
  const bool was_utf8 = has_option(planned.stored.table.options, kWasUtf8);
  if (input.found != nullptr && input.found->is_utf8.value_or(was_utf8) != was_utf8)
    return "the file has another encoding";
  return {};
}

Error ambiguity_error(const Question& question, const std::string& change, std::string_view stored,
                      const std::string& column) {
  return column_error(
             ErrorCode::bad_request,
             fmt::format(R"({} than the earlier ones, so the stored {} "{}" may not hold, and )"
                         "this column has values that can be read in two ways",
                         change, question.subject, stored),
             column,
             (question.is_of_numbers()
                  ? "pass <decimal_mark '.'> if 1.500 is 1.5, or <decimal_mark ','> if "
                    "it is 1500"_refs
                  : "pass <date_order dmy> if 01/02 is 1 February, or <date_order mdy> "
                    "if it is 2 January"_refs))
      .with("reason", "stored_option")
      .with("option", question.option);
}

/// Lets each column without proof vote as the stored `words` say. Returns false, and lets none
/// vote, if the file has disproved one of them, or has `changed` and confirms none.
Result<bool> add_stored_votes(const Question& question, const std::vector<std::string>& words,
                              const Columns& columns, std::string change,
                              std::vector<SpellingVotes>& votes, load::Warnings& warnings) {
  bool is_confirmed = false;
  std::optional<std::size_t> disproved;
  std::optional<std::size_t> ambiguous;
  std::vector<std::size_t*> open;
  for (std::size_t i = 0; i < votes.size(); ++i) {
    const std::size_t side = words[i] == question.words[0] ? 0 : 1;
    if (words[i] != question.words[side] || question.answer(columns[i].values)) continue;
    const Evidence evidence = question.evidence(votes[i]);
    const std::size_t agreeing = evidence.proofs[side];
    const std::size_t opposed = evidence.proofs[1 - side];
    if (opposed > agreeing && !disproved) disproved = i;
    if (agreeing > 0 && agreeing >= opposed) is_confirmed = true;
    if (agreeing == opposed) open.push_back(&(votes[i].*question.votes[side]));
    const bool is_undecided = agreeing + opposed == 0 || (opposed > agreeing && agreeing > 0);
    if (is_undecided && evidence.open > 0 && !ambiguous) ambiguous = i;
  }
  if (!disproved && (change.empty() || is_confirmed)) {
    for (std::size_t* const count : open) ++*count;
    return true;
  }
  if (disproved) {
    change = fmt::format(R"(the column "{}" of the file has another {})",
                         excerpt_of(columns[*disproved].name), question.subject);
  }
  if (ambiguous)
    return ambiguity_error(question, change, words[*ambiguous], columns[*ambiguous].name);
  if (disproved) {
    warnings.add({.kind = "stored_option",
                  .message = fmt::format("the values prove another {} than the stored \"{}\", and "
                                         "were read with theirs",
                                         question.subject, words[*disproved]),
                  .column = columns[*disproved].name});
  }
  // Nothing is outdated where nothing was stored.
  return !disproved && open.empty();
}

/// Notes the spelling of each column whose values prove it or depend on it.
void note_spellings(const std::vector<SpellingVotes>& votes, const Columns& columns,
                    Findings& found) {
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const Column& column = columns[i];
    for (const Question& question : kQuestions) {
      const Evidence evidence = question.evidence(votes[i]);
      const auto [first, second] = evidence.proofs;
      std::optional<std::size_t> side = question.answer(column.values);
      if (question.is_of_numbers() && votes[i].amounts > 0 && first != second)
        side = second > first ? 1U : 0U;
      if (!side || first + second + evidence.open == 0 ||
          evidence.proofs[*side] < evidence.proofs[1 - *side] ||
          column.comma != Column::Comma::kDecimal)
        continue;
      found.spellings.emplace_back(
          column.name.empty() ? "column_" + std::to_string(i + 1) : column.name,
          question.words[*side]);
      break;
    }
  }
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
        planned.spellings.find(name.empty() ? "column" + std::to_string(i + 1) : column_key(name));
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

Status detect_spelling(std::string_view rows, Dialect dialect, const Input& input, Columns& columns,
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
  std::vector<std::string> words = planned_words(planned, columns, votes);
  std::vector<std::string> orders = words;
  if (planned.date_order != DateOrder::kDetect)
    orders.assign(words.size(), planned.date_order == DateOrder::kDayFirst ? "dmy" : "mdy");
  const std::vector<SpellingVotes> shown = votes;
  const std::string change = layout_change(input, columns, dialect.delimiter);
  bool doubts_marks = planned.has_both_marks;
  for (const Question& question : kQuestions) {
    const Result<bool> holds = add_stored_votes(question, question.is_of_numbers() ? words : orders,
                                                columns, change, votes, warnings);
    if (!holds) return holds.error().with("file", input.name);
    if (*holds) continue;
    if (input.found != nullptr) input.found->outdated.insert(question.option);
    if (question.is_of_numbers()) words.assign(words.size(), "");
    doubts_marks = doubts_marks || question.is_of_numbers();
  }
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
    if (doubts_marks && columns[i].values.decimal_mark == 0) columns[i].may_group_with_point = true;
  }
  if (input.found != nullptr) note_spellings(shown, columns, *input.found);
  return Unit{};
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
