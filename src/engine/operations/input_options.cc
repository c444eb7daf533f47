// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/input_options.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "engine/operations/common_fields.h"
#include "engine/operations/field_values.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/stored_options.h"
#include "formats/input/warnings.h"
#include "query/lang/sparql/rdf/formats.h"
#include "storage/schema/load_declaration.h"

namespace braid::ops {
namespace {

using tabular::delimiter_of;
using tabular::kInputFormatNames;

constexpr std::string_view kAnswerNames[] = {"yes", "no"};
constexpr std::string_view kIdStyleNames[] = {"braid", "omnigraph"};
constexpr std::string_view kOuterSpacesNames[] = {"trim", "keep"};

std::string check_delimiter(std::string_view text) {
  return delimiter_of(text) != 0
             ? ""
             : "specify \"tab\" or one ASCII character other than a quote or a line end";
}

std::string check_list_delimiter(std::string_view text) {
  return text == "\n" || text == "\r" || text == "\"" ? "" : check_delimiter(text);
}

std::string check_decimal_mark(std::string_view text) {
  return text == "." || text == "," ? "" : R"(specify "." or ",")";
}

std::string check_rename(std::string_view text) {
  return tabular::name_pair_of(text)
             ? ""
             : fmt::format("\"{}\" does not have the form COLUMN=PROPERTY", text);
}

std::string check_reference(std::string_view text) {
  return check_rename(text).empty()
             ? ""
             : fmt::format("\"{}\" does not have the form COLUMN=TYPE", text);
}

std::string check_line_count(std::string_view text) {
  return count_of(text).value_or(UINT64_MAX) <= UINT32_MAX
             ? ""
             : fmt::format("\"{}\" is not a number of lines", text);
}

std::string check_first_year(std::string_view text) {
  return schema::first_year_of(text) != 0 ? "" : "specify a year from 1000 to 9900, such as 1930";
}

/// Here, `repeats` means that one file can have several values.
constexpr Field kInputFields[] = {
    {.name = "type",
     .placeholder = "TYPE",
     .help = "The node or edge type of the rows (default: from the header or the file name)"},
    {.name = "table_name",
     .placeholder = "NAME",
     .help = "Give the rows the type that a file of this name would give"},
    {.name = "from_column", .placeholder = "COLUMN", .help = "The column with each edge's source"},
    {.name = "to_column", .placeholder = "COLUMN", .help = "The column with each edge's target"},
    {.name = "from_type",
     .placeholder = "TYPE",
     .help = "The node type of the sources, if the edge type has several"},
    {.name = "to_type",
     .placeholder = "TYPE",
     .help = "The node type of the targets, if the edge type has several"},
    {.name = "create_nodes",
     .type = FieldType::kFlag,
     .help = "Create the endpoint nodes that do not exist"},
    {.name = "undirected",
     .placeholder = "ANSWER",
     .help = "Whether the edges have no direction (default: as a graph file says)",
     .choices = kAnswerNames},
    {.name = "foreign_key",
     .type = FieldType::kFlag,
     .help = "Load only <from_column> and <to_column>, and skip the rows where one is null"_refs},
    {.name = "skip_dangling",
     .type = FieldType::kFlag,
     .help = "With <foreign_key>: also skip the rows whose endpoint does not exist"_refs},
    {.name = "reference",
     .placeholder = "COLUMN=TYPE",
     .help = "The column holds keys of this node type; also as a JSON array of the two names; "
             "implies inference; repeatable",
     .check = check_reference,
     .repeats = true},
    {.name = "id_column", .placeholder = "COLUMN", .help = "The column that identifies a row"},
    {.name = "ids",
     .placeholder = "STYLE",
     .help = "How JSON Lines records write keys as ids",
     .choices = kIdStyleNames},
    {.name = "rename",
     .placeholder = "OLD=NEW",
     .help = "Load column OLD into property NEW; also as a JSON array of the two names; repeatable",
     .check = check_rename,
     .repeats = true},
    {.name = "skip_column",
     .placeholder = "COLUMN",
     .help = "Do not load this column; repeatable",
     .check = nullptr,
     .repeats = true},
    {.name = "input_format",
     .placeholder = "FORMAT",
     .help = "The file format (default: detected)",
     .choices = kInputFormatNames},
    {.name = "table",
     .placeholder = "NAME",
     .help = "One table of a database, one sheet, or the nodes or edges of a graph file"},
    {.name = "json_rows",
     .placeholder = "MEMBER",
     .help = "The array of rows in a JSON object, such as data or result.items"},
    {.name = "delimiter",
     .placeholder = "CHAR",
     .help = "The CSV field delimiter, or \"tab\" (default: detected)",
     .check = check_delimiter},
    {.name = "quotes",
     .placeholder = "ANSWER",
     .help = "Whether double quotes enclose CSV fields (default: detected)",
     .choices = kAnswerNames},
    {.name = "encoding",
     .placeholder = "NAME",
     .help = "The text encoding, such as windows-1252 (default: UTF-8)"},
    {.name = "header",
     .type = FieldType::kFlag,
     .help = "The first CSV row names the columns (default: detected)"},
    {.name = "no_header", .type = FieldType::kFlag, .help = "The first CSV row is data"},
    {.name = "skip_lines",
     .type = FieldType::kInteger,
     .placeholder = "N",
     .help = "Skip N lines at the start of a CSV file (default: detected)",
     .check = check_line_count},
    {.name = "columns", .placeholder = "A,B,...", .help = "The names of the CSV columns"},
    {.name = "total_row",
     .placeholder = "ACTION",
     .help = "What to do with a row of totals (default: skip it if it holds the sums)",
     .choices = schema::kRowChoiceWords},
    {.name = "after_gap",
     .placeholder = "ACTION",
     .help = "What to do with the rows of a sheet that follow a gap in its table",
     .choices = schema::kRowChoiceWords},
    {.name = "skip_hyperedges",
     .type = FieldType::kFlag,
     .help = "Leave out the hyperedges of a graph file"},
    {.name = "spaces",
     .placeholder = "ACTION",
     .help = "What to do with spaces around an unquoted CSV field (default: trim and warn)",
     .choices = kOuterSpacesNames},
    {.name = "decimal_mark",
     .placeholder = "CHAR",
     .help = "The decimal mark, a point or a comma (default: detected)",
     .check = check_decimal_mark},
    {.name = "date_order",
     .placeholder = "ORDER",
     .help = "Whether the day or the month is first in a date such as 01/02/2026",
     .choices = schema::kDateOrderWords},
    {.name = "years_from",
     .type = FieldType::kInteger,
     .placeholder = "YEAR",
     .help = "The first of the 100 years that a two-digit year can mean, such as 1930",
     .check = check_first_year},
    {.name = "time_unit",
     .placeholder = "UNIT",
     .help = "The unit of an integer in a Date or DateTime; digits means YYYYMMDD",
     .choices = schema::kTimeUnitWords},
    {.name = "truncate_times",
     .type = FieldType::kFlag,
     .help = "Drop the part of a time that its property cannot hold, without a warning"},
    {.name = "extended_json",
     .type = FieldType::kFlag,
     .help = R"(Read an object such as {"$date": "2026-01-31"} in JSON as that value)"},
    {.name = "null",
     .placeholder = "TEXT",
     .help = "An unquoted CSV field that means null, such as NA; repeatable",
     .check = nullptr,
     .repeats = true},
    {.name = "list_delimiter",
     .placeholder = "CHAR",
     .help = "The delimiter between the elements of a list (default: a semicolon)",
     .check = check_list_delimiter},
};

/// --header and --no-header count as one field.
std::ptrdiff_t times_given(const FileGroup& group, std::string_view name) {
  return std::ranges::count_if(group.settings, [&](const FileGroup::Setting& given) {
    return (given.name == name || (name == "header" && given.name == "no_header")) &&
           !is_switched_off(given.name, given.value);
  });
}

std::string check_placement(const std::vector<FileGroup>& groups, const Field& field,
                            const Field& files) {
  const std::string name =
      field.name == "header" ? "<header> or <no_header>"_refs : field.reference();
  std::size_t groups_with_option = 0;
  for (const FileGroup& group : groups) {
    const std::ptrdiff_t times = times_given(group, field.name);
    if (times > 1 && !field.repeats)
      return fmt::format("{} is given twice for the same file; it applies to the {} before it",
                         name, files.reference());
    groups_with_option += times > 0 ? 1 : 0;
    for (const FileGroup::Setting& given : group.settings) {
      if (given.name == field.name && field.is_flag() && !given.value.empty() &&
          given.value != kSwitchedOff)
        return fmt::format("{} takes no value other than false", field.reference());
    }
  }
  // In "--type A --data a --type B --data b", B is probably meant for b.
  if (groups_with_option < 2 || times_given(groups.front(), field.name) == 0 ||
      times_given(groups.back(), field.name) > 0) {
    return {};
  }
  return fmt::format(
      "it is unclear which file each {0} belongs to; write each one after the {1} that it applies "
      "to",
      name, files.reference());
}

}  // namespace

std::span<const Field> input_fields() {
  static const std::vector<Field> kAll = [] {
    std::vector<Field> all;
    for (const Field& field : kInputFields) all.emplace_back(field).repeats = true;
    return all;
  }();
  return kAll;
}

std::vector<Field> single_input_fields() {
  return {std::begin(kInputFields), std::end(kInputFields)};
}

base::MarkedText check_input_fields(const Arguments& arguments, const Field& files) {
  for (const Field& field : kInputFields) {
    if (arguments.has(field) && !arguments.has(files) &&
        !is_switched_off(field.name, arguments.text(field)))
      return fmt::format("{} requires {}", field.reference(), files.reference());
    std::string problem = check_placement(arguments.file_groups, field, files);
    if (!problem.empty()) return problem;
  }
  return {};
}

Result<InputFile> input_file(std::string path, const std::string& directory, InputOrigin origin) {
  InputFile file{std::move(path)};
  file.rdf_syntax = rdf::syntax_of_path(file.path);
  for (auto at = origin.options.begin(); at != origin.options.end(); ++at) {
    const auto& [name, value] = *at;
    const auto switches_off = [&at](const auto& later) {
      return later.first == at->first && is_switched_off(later.first, later.second);
    };
    if (std::any_of(at, origin.options.end(), switches_off)) continue;
    const Field* const field = std::ranges::find(kInputFields, name, &Field::name);
    if (field == std::end(kInputFields) ||
        (!field->is_flag() && field->check != nullptr && !field->check(value).empty()))
      return invalid_field(Field{.name = name}.spelled(), "the stored option is not valid");
    tabular::apply_option(*at, file.options);
    if (name == "input_format")
      file.rdf_syntax = rdf::find_format<RdfSyntax>(rdf::kSyntaxNames, value);
    if (name == "type" || name == "table_name") file.is_table_name = name != "type";
  }
  file.options.directory = directory;
  file.options.origin = std::move(origin);
  return file;
}

InputOrigin origin_of(const InputFile& file) { return file.options.origin.value_or(InputOrigin()); }

Result<std::vector<InputFile>> input_files(const Call& call, const Field& files) {
  const Arguments& arguments = call.arguments();
  std::vector<InputFile> inputs;
  if (!arguments.has(files)) return inputs;
  const std::vector<FileGroup>& groups = arguments.file_groups;
  for (const FileGroup& group : groups) {
    InputOrigin origin{arguments.text(kSourceName)};
    for (const FileGroup* each : {&groups.front(), &group}) {
      for (const FileGroup::Setting& setting : each->settings) {
        if (std::ranges::count(input_fields(), setting.name, &Field::name) > 0)
          origin.options.emplace_back(setting.name, setting.value);
      }
    }
    BRAID_ASSIGN(load::InputPaths found, call.expand_inputs(group.files));
    for (const auto& [file, location] : group.locations) found.locations[file] = location;
    for (const std::string& path : found.files) {
      origin.name = path == kStandardInput ? kStandardInputName : path;
      origin.location = found.locations[path];
      BRAID_ASSIGN(inputs.emplace_back(), input_file(path, arguments.directory, origin));
      if (inputs.back().rdf_syntax && arguments.operation().name != "load") {
        return Error(ErrorCode::unsupported, "this command does not read RDF")
            .with("file", path)
            .with("remedy", "use <@init <schemaless>>, and then <@load>"_refs);
      }
    }
  }
  return inputs;
}

LoadSource source_of(Call& call, const InputFile& file) {
  return file.begun ? *file.begun : call.stream_input(file.path).with(file.options);
}

LoadSource under_table_name(LoadSource source) {
  InputOptions options = *source.options;
  const std::string file = source.name.substr(source.name.rfind('/') + 1);
  const std::string stem = tabular::file_stem(file);
  const std::string table = std::exchange(options.type, {});
  if (table != stem) source.name += '/' + table + (stem.empty() ? "" : file.substr(stem.size()));
  return source.with(std::move(options));
}

std::vector<LoadSource> sources_of(Call& call, const std::vector<InputFile>& files) {
  std::vector<LoadSource> sources;
  sources.reserve(files.size());
  for (const InputFile& file : files) sources.push_back(source_of(call, file));
  return sources;
}

namespace {

/// Whether the warning suggests a rename that states a type, such as 'a=a:double'.
bool suggests_type(const LoadWarning& warning) {
  bool is_found = false;
  base::spell(warning.marked, [&](const base::Reference& found, std::string& /*out*/) {
    const std::size_t colon = found.value.rfind(':');
    if (found.name != "rename" || colon == std::string::npos) return;
    const char first = found.value[colon + 1];
    is_found = is_found || (first >= 'a' && first <= 'z');  // roles such as :ID are in capitals
  });
  return is_found;
}

/// What else the advice of a warning needs after a load that only adds rows. The outcome of that
/// load is not known yet.
std::string advice_for_loaded_rows(const Arguments& arguments, const LoadWarning& warning) {
  const Operation& operation = arguments.operation();
  const bool appends =
      operation.name == "init" ||
      (operation.name == "load" && arguments.text(operation.named("mode")) == "append" &&
       !arguments.has(operation.named("dry_run")));
  if (!appends || !suggests_type(warning)) return {};
  return "; if the rows are already loaded, load them again with <mode merge>, or with "
         "<mode refresh> if they have no key"_refs;
}

}  // namespace

void warn_of_input(const Call& call, const LoadWarning& warning) {
  const std::string advice = advice_for_loaded_rows(call.arguments(), warning);
  std::string place = warning.file;
  if (warning.line != 0) place += fmt::format(":{}", warning.line);
  if (!place.empty()) place += ": ";
  if (!warning.column.empty()) place += fmt::format("column {}: ", warning.column);
  const std::string label = base::warning_label(warning.warning_class, warning.kind);
  call.notify({{{"warning", "kind", "file", "line", "column", "code", "class"},
                {well_formed(call.host().for_caller(warning.marked + advice)), warning.kind,
                 well_formed(warning.file), warning.line, well_formed(warning.column), warning.kind,
                 std::string(name_of(warning.warning_class))}},
               fmt::format("warning: {}\n",
                           printable(place + warning.message + base::plain(advice) + label)),
               Warning::received(place + warning.message + label)});
}

}  // namespace braid::ops
