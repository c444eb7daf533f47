// SPDX-License-Identifier: Apache-2.0
// Writes the clauses for what a first load, or an inference alone, was told about a type's files.
#include <algorithm>

#include "formats/input/tabular/infer/survey.h"

namespace braid::tabular::infer {
namespace {

/// With the names of the header, if the options concern that row.
OptionList given_options(const TableSurvey& table) {
  OptionList options = list_options(table.options);
  const CsvOptions& csv = table.options.csv;
  std::vector<std::string> names = table.found.header;
  std::ranges::replace(names, "", "#");
  if (!names.empty() && !table.is_headerless && csv.has_header != false &&
      (csv.skip_lines || csv.has_header || !csv.columns.empty()))
    options.emplace_back(kHeaderNames, names_text(names));
  return options;
}

/// The name of a column that an option gives, perhaps by its number.
std::string column_named(const TableSurvey& table, const std::string& name) {
  const auto found = table.numbered_columns.find(name);
  return found == table.numbered_columns.end() ? name : found->second;
}

}  // namespace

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

void describe_given_options(const Survey& survey, const TypeSurvey& type,
                            schema::NamedDeclaration& plan) {
  std::vector<OptionList> given;
  for (const std::size_t index : type.tables) given.push_back(given_options(survey.tables[index]));
  const TableSurvey& table = survey.table_of(type);
  std::vector<schema::LoadClause> columns;
  for (const Option& option : agreed_options(given)) {
    const auto& [name, value] = option;
    if (name == "skip_column") {
      columns.push_back({"skip", {column_named(table, value)}});
    } else if (const auto names = name == "rename" ? name_pair_of(value) : std::nullopt) {
      // A rename applies to all files, and its column may be in those of another type.
      const HeaderField target = parse_header_field(names->second);
      if (target.role != ColumnRole::kProperty || type.column_by_name.contains(target.name))
        columns.push_back({name, {column_named(table, names->first), names->second}});
    } else if (name == kHeaderNames || name == "columns") {
      declare_clause(plan, name == "columns" ? name : "header", names_in(value));
    } else if (is_reading_option(option) || name == "json_rows") {
      const bool is_tab = name.ends_with("delimiter") && value == "tab";
      declare_clause(plan, name,
                     value.empty() ? std::vector<std::string>()
                                   : std::vector<std::string>{is_tab ? "\t" : value});
    }
  }
  declare_clauses(plan, std::move(columns));
}

}  // namespace braid::tabular::infer
