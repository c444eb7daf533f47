// SPDX-License-Identifier: Apache-2.0
// Writes the clauses for what the first load was told or found out about reading a type's files.
#include <algorithm>

#include "base/util/ascii.h"
#include "formats/input/tabular/infer/survey.h"

namespace braid::tabular::infer {
namespace {

void describe_values(const ValueOptions& values, schema::NamedDeclaration& plan) {
  for (const std::string& word : values.null_values) declare_clause(plan, "null", {word});
  if (values.list_delimiter != ValueOptions().list_delimiter)
    declare_clause(plan, "list_delimiter", {std::string(1, values.list_delimiter)});
  if (const auto unit = static_cast<std::size_t>(values.time_unit))
    declare_clause(plan, "time_unit", {std::string(schema::kTimeUnitWords[unit - 1])});
  if (const auto order = static_cast<std::size_t>(values.date_order))
    declare_clause(plan, "date_order", {std::string(schema::kDateOrderWords[order - 1])});
  if (values.truncate_times) declare_clause(plan, "truncate_times");
  if (values.spaces != OuterSpaces::kDefault)
    declare_clause(plan, "spaces", {values.spaces == OuterSpaces::kKeep ? "keep" : "trim"});
}

void describe_header(const TableSurvey& table, schema::NamedDeclaration& plan) {
  const CsvOptions& given = table.options.csv;
  const CsvOptions& found = table.found.csv;
  const std::uint32_t lines = given.skip_lines.value_or(found.skip_lines.value_or(0));
  const bool has_lines = given.skip_lines.has_value() || lines > 0;
  if (has_lines) declare_clause(plan, "skip_lines", {std::to_string(lines)});
  declare_clause(plan, "columns", given.columns);
  if (given.has_header == false || found.has_header == false || table.is_headerless) {
    if (given.columns.empty() && (given.has_header == false || table.has_doubtful_header))
      declare_clause(plan, "no_header");
    return;
  }
  if (!has_lines && !given.has_header && given.columns.empty() && !table.has_doubtful_header)
    return;
  std::vector<std::string> names = table.found.header;
  std::ranges::replace(names, "", "#");
  declare_clause(plan, "header", std::move(names));
}

void describe_layout(const TableSurvey& table, schema::NamedDeclaration& plan) {
  const CsvOptions& given = table.options.csv;
  const CsvOptions& found = table.found.csv;
  if (table.options.format == InputFormat::kCsv) declare_clause(plan, "input_format", {"csv"});
  if (given.delimiter != 0 || found.delimiter != ',')
    declare_clause(plan, "delimiter",
                   {std::string(1, given.delimiter != 0 ? given.delimiter : found.delimiter)});
  if (const auto has_quotes = given.has_quotes ? given.has_quotes : found.has_quotes)
    declare_clause(plan, "quotes", {*has_quotes ? "yes" : "no"});
  declare_clause(plan, "json_rows", {table.options.json_rows});
  describe_header(table, plan);
}

/// The argument of `spelling`; empty if the table gives no cause for one.
std::string spelling_in(const Survey& survey, const TypeSurvey& type, const ColumnSurvey& column,
                        std::size_t index) {
  const TableSurvey& table = survey.tables[index];
  const ColumnSurvey::Spelling& read = column.readings.at(index);
  const columnar::ScalarKind kind = column.profile.type().kind;
  if (!table.found.is_csv && !read.has_commas) return {};  // other formats can have amounts
  if (kind == columnar::ScalarKind::date || kind == columnar::ScalarKind::date_time) {
    const auto order = static_cast<std::size_t>(read.date_order);
    if (order == 0 || table.options.values.date_order != DateOrder::kDetect) return {};
    return std::string(schema::kDateOrderWords[order - 1]);
  }
  if (!columnar::is_numeric(kind) || read.decimal_mark == 0) return {};
  if (read.decimal_mark == ',') return ",";
  // A point is the default where nothing suggests a comma.
  const bool has_commas = std::ranges::any_of(type.columns, [&](const ColumnSurvey& other) {
    const auto found = other.readings.find(index);
    return found != other.readings.end() && found->second.has_commas;
  });
  return has_commas || table.found.csv.delimiter == ';' ? "." : "";
}

void describe_spellings(const Survey& survey, const TypeSurvey& type,
                        schema::NamedDeclaration& plan) {
  std::set<std::string> marks;
  for (const ColumnSurvey& column : type.columns) {
    std::set<std::string> words;
    for (const auto& [index, read] : column.readings)
      words.insert(spelling_in(survey, type, column, index));
    words.erase("");
    if (words.size() == 1) declare_clause(plan, "spelling", {column.field.column, *words.begin()});
    for (const std::string& word : words) {
      if (word.size() == 1) marks.insert(word);
    }
  }
  const TableSurvey& table = survey.table_of(type);
  if (const char given = table.options.values.decimal_mark) {
    declare_clause(plan, "decimal_mark", {std::string(1, given)});
  } else if (marks == std::set<std::string>{","} && table.found.is_csv &&
             table.found.csv.delimiter != ',') {
    declare_clause(plan, "decimal_mark", {","});
  }
}

/// A workbook or a database of which only some tables were selected.
void describe_selection(const Survey& survey, const TypeSurvey& type,
                        schema::NamedDeclaration& plan) {
  std::map<std::string, std::vector<std::string>> by_file;
  for (const std::size_t index : type.tables) {
    const TableSurvey& table = survey.tables[index];
    const std::string& member = table.options.json_rows;
    const bool shares_file = std::ranges::any_of(survey.tables, [&](const TableSurvey& other) {
      return other.name == table.name && other.options.json_rows != member;
    });
    std::string file = table.name;
    std::string name = table.options.table.empty() ? "" : table.info.name;
    if (shares_file && member.find('.') == std::string::npos) name = member;
    if (name.empty() || is_graph_table(table.name)) continue;
    if (member.empty() && file.ends_with('/' + name)) file.resize(file.size() - name.size() - 1);
    by_file[file_stem(file).empty() ? "-" : file_stem(file)].push_back(name);
  }
  for (auto& [file, names] : by_file) {
    names.insert(names.begin(), file);
    declare_clause(plan, "table", names);
  }
}

}  // namespace

void describe_reading(const Survey& survey, const TypeSurvey& type, bool is_first,
                      schema::NamedDeclaration& plan) {
  const TableSurvey& table = survey.table_of(type);
  if (is_first) {
    describe_selection(survey, type, plan);
    describe_values(table.options.values, plan);
    describe_layout(table, plan);
  }
  // Any file in a Unicode encoding shows that itself.
  if (!base::lower_case(table.options.csv.encoding).starts_with("utf"))
    declare_clause(plan, "encoding", {table.options.csv.encoding});
  describe_spellings(survey, type, plan);
}

}  // namespace braid::tabular::infer
