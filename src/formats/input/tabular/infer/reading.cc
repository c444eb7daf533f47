// SPDX-License-Identifier: Apache-2.0
// Writes the clauses for what the first load was told or found out about reading a type's files.
#include <algorithm>
#include <array>

#include "base/util/ascii.h"
#include "formats/input/tabular/encoding.h"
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

/// Any load may be the first to need these options.
void describe_choices(const InputOptions& options, schema::NamedDeclaration& plan) {
  if (options.values.years_from != 0)
    declare_clause(plan, "years_from", {std::to_string(options.values.years_from)});
  if (const auto choice = static_cast<std::size_t>(options.total_row))
    declare_clause(plan, "total_row", {std::string(schema::kRowChoiceWords[choice - 1])});
  if (const auto choice = static_cast<std::size_t>(options.after_gap))
    declare_clause(plan, "after_gap", {std::string(schema::kRowChoiceWords[choice - 1])});
  if (options.skip_hyperedges) declare_clause(plan, "skip_hyperedges");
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

/// Those in which some column of the type has numbers with a comma.
std::set<std::size_t> tables_with_commas(const TypeSurvey& type) {
  std::set<std::size_t> tables;
  for (const ColumnSurvey& column : type.columns) {
    for (const auto& [index, read] : column.readings) {
      if (read.has_commas) tables.insert(index);
    }
  }
  return tables;
}

/// The argument of `spelling`; empty if the table gives no cause for one.
std::string spelling_in(const Survey& survey, const ColumnSurvey& column, std::size_t index,
                        bool has_commas) {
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
  return has_commas || table.found.csv.delimiter == ';' ? "." : "";
}

void describe_spellings(const Survey& survey, const TypeSurvey& type,
                        const std::set<std::size_t>& tables, schema::NamedDeclaration& plan) {
  if (tables.empty()) return;
  const bool has_order = schema::find_clause(&plan, "date_order") != nullptr;
  const std::set<std::size_t> with_commas = tables_with_commas(type);
  std::set<std::string> marks;
  std::vector<schema::LoadClause> spellings;
  for (const ColumnSurvey& column : type.columns) {
    std::set<std::string> words;
    for (const auto& [index, read] : column.readings) {
      if (tables.contains(index))
        words.insert(spelling_in(survey, column, index, with_commas.contains(index)));
    }
    std::erase_if(words, [&](const std::string& word) {
      return word.empty() || (has_order && word.size() > 1);
    });
    if (words.size() == 1) spellings.push_back({"spelling", {column.field.column, *words.begin()}});
    for (const std::string& word : words) {
      if (word.size() == 1) marks.insert(word);
    }
  }
  declare_clauses(plan, std::move(spellings));
  const TableSurvey& table = survey.tables[*tables.begin()];
  if (const char given = table.options.values.decimal_mark) {
    declare_clause(plan, "decimal_mark", {std::string(1, given)});
  } else if (marks == std::set<std::string>{","} && table.found.is_csv &&
             table.found.csv.delimiter != ',') {
    declare_clause(plan, "decimal_mark", {","});
  }
}

void describe_encoding(const TableSurvey& table, schema::NamedDeclaration& plan) {
  if (!names_utf8(table.options.csv.encoding))
    declare_clause(plan, "encoding", {table.options.csv.encoding});
}

/// What one table was told, in clauses that `options` can hold.
schema::NamedDeclaration told_options(const TableSurvey& table) {
  schema::NamedDeclaration own;
  ValueOptions values = table.options.values;
  values.truncate_times = false;
  describe_values(values, own);
  describe_encoding(table, own);
  declare_clause(own, "decimal_mark", {std::string(1, values.decimal_mark)});
  return own;
}

/// Adds the decimal mark and the date order, if all columns of the table agree.
void add_found_options(const TypeSurvey& type, std::size_t index, schema::NamedDeclaration& own) {
  using columnar::ScalarKind;
  std::set<std::string> marks;
  std::set<std::string> orders;
  for (const ColumnSurvey& column : type.columns) {
    const auto found = column.readings.find(index);
    if (found == column.readings.end()) continue;
    const ColumnSurvey::Spelling& read = found->second;
    const ScalarKind kind = column.profile.type().kind;
    const auto order = static_cast<std::size_t>(read.date_order);
    if (order != 0 && (kind == ScalarKind::date || kind == ScalarKind::date_time))
      orders.emplace(schema::kDateOrderWords[order - 1]);
    if (read.decimal_mark != 0 && columnar::is_numeric(kind)) marks.emplace(1, read.decimal_mark);
  }
  if (marks.size() == 1) declare_clause(own, "decimal_mark", {*marks.begin()});
  if (orders.size() == 1) declare_clause(own, "date_order", {*orders.begin()});
}

void declare_options(const Survey& survey, const TypeSurvey& type, std::size_t index,
                     schema::NamedDeclaration own, schema::NamedDeclaration& plan) {
  const TableSurvey& table = survey.tables[index];
  const bool is_shared = std::ranges::any_of(type.tables, [&](std::size_t other) {
    return other != index && file_stem(survey.tables[other].name) == file_stem(table.name);
  });
  std::vector<std::string> arguments = {options_name(table.name, is_shared)};
  declare_clause(own, "delimiter", {std::string(1, table.found.csv.delimiter)});
  for (const auto& [word, values] : own.clauses)
    arguments.insert(arguments.end(), {word, values.front()});
  std::erase_if(plan.clauses, [&](const schema::LoadClause& each) {
    return each.word == "options" && each.arguments.front() == arguments.front();
  });
  declare_clause(plan, "options", std::move(arguments));
}

/// If the files of a first load disagree, each gets `options`.
void describe_first_files(const Survey& survey, const TypeSurvey& type,
                          schema::NamedDeclaration& plan) {
  describe_spellings(survey, type, type.tables, plan);
  std::map<std::size_t, schema::NamedDeclaration> files;
  std::vector<schema::LoadClause> all;
  for (const std::size_t index : type.tables) {
    schema::NamedDeclaration& own = files[index] = told_options(survey.tables[index]);
    add_found_options(type, index, own);
    all.insert(all.end(), own.clauses.begin(), own.clauses.end());
  }
  bool disagree = false;
  for (const std::string_view matter : {"decimal_mark", "date_order"}) {
    if (planned_values(all, matter).size() < 2) continue;
    disagree = true;
    std::erase_if(plan.clauses, [&](const auto& each) { return matter_of(each) == matter; });
  }
  const auto first = told_options(survey.table_of(type)).clauses;
  const auto has_other = [&](std::size_t index) {
    const auto told = told_options(survey.tables[index]).clauses;
    const auto differs = [&](std::string_view matter) {
      const std::set<std::string> values = planned_values(told, matter);
      const bool is_open = values.empty() && is_one_of(matter, {"decimal_mark", "date_order"});
      return !is_open && values != planned_values(first, matter);
    };
    return std::ranges::any_of(std::array{"decimal_mark", "date_order", "null", "list_delimiter",
                                          "time_unit", "spaces", "encoding"},
                               differs);
  };
  if (!disagree && std::ranges::none_of(type.tables, has_other)) return;
  for (auto& [index, own] : files) declare_options(survey, type, index, std::move(own), plan);
}

/// Whether the plan would read the next file of this name otherwise.
bool departs_from(const schema::NamedDeclaration& own, const FilePlan& planned,
                  const schema::NamedDeclaration& plan) {
  return std::ranges::any_of(own.clauses, [&](const schema::LoadClause& clause) {
    const std::string& value = clause.arguments.front();
    if (!is_one_of(clause.word, {"decimal_mark", "date_order", "time_unit"})) return false;
    if (value == "." && !planned_values(plan.clauses, clause.word).contains(",")) return false;
    return planned_values(planned.clauses, clause.word) != std::set<std::string>{value};
  });
}

/// A later file gets `options` if it is told something new, or has a new name and shows it.
void describe_later_files(const Survey& survey, const TypeSurvey& type,
                          schema::NamedDeclaration& plan) {
  const schema::NamedDeclaration stored = plan;
  std::set<std::size_t> others;
  for (const std::size_t index : type.tables) {
    const FilePlan planned = plan_of_file(stored, survey.tables[index].name);
    schema::NamedDeclaration own = told_options(survey.tables[index]);
    if (!planned.has_options && !planned.is_usual) add_found_options(type, index, own);
    if (!departs_from(own, planned, stored)) {
      if (!planned.has_options) others.insert(index);
      continue;
    }
    add_found_options(type, index, own);
    const bool has_nulls = schema::find_clause(&own, "null") != nullptr;
    for (const auto& [word, arguments] : planned.clauses) {
      if ((word == "null" && !has_nulls) ||
          is_one_of(word, {"list_delimiter", "time_unit", "spaces"}) ||
          (planned.has_options && is_one_of(word, {"decimal_mark", "date_order", "encoding"})))
        declare_clause(own, word, arguments);
    }
    declare_options(survey, type, index, std::move(own), plan);
  }
  describe_spellings(survey, type, others, plan);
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
  for (const std::size_t index : type.tables) describe_choices(survey.tables[index].options, plan);
  describe_encoding(table, plan);
  is_first ? describe_first_files(survey, type, plan) : describe_later_files(survey, type, plan);
}

}  // namespace braid::tabular::infer
