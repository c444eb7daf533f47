// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/input_options.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/field_values.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/warnings.h"
#include "formats/json/json.h"
#include "query/lang/sparql/rdf/formats.h"
#include "storage/schema/load_declaration.h"

namespace braid::ops {
namespace {

constexpr std::string_view kInputFormatNames[] = {
    "csv", "tsv", "json",   "jsonl", "parquet", "arrow",    "graphml", "gexf",
    "gml", "mtx", "sqlite", "xlsx",  "turtle",  "ntriples", "nquads",  "trig"};
constexpr InputFormat kInputFormats[] = {
    InputFormat::kCsv,     InputFormat::kCsv,          InputFormat::kJson,    InputFormat::kJson,
    InputFormat::kParquet, InputFormat::kArrow,        InputFormat::kGraphMl, InputFormat::kGexf,
    InputFormat::kGml,     InputFormat::kMatrixMarket, InputFormat::kSqlite,  InputFormat::kXlsx,
    InputFormat::kDetect,  InputFormat::kDetect,       InputFormat::kDetect,  InputFormat::kDetect};
constexpr std::string_view kAnswerNames[] = {"yes", "no"};
constexpr std::string_view kIdStyleNames[] = {"braid", "omnigraph"};
constexpr std::string_view kOuterSpacesNames[] = {"trim", "keep"};
constexpr TimeUnit kTimeUnits[] = {TimeUnit::kDays,         TimeUnit::kSeconds,
                                   TimeUnit::kMilliseconds, TimeUnit::kMicroseconds,
                                   TimeUnit::kNanoseconds,  TimeUnit::kDigits};
constexpr DateOrder kDateOrders[] = {DateOrder::kDayFirst, DateOrder::kMonthFirst};
constexpr RowChoice kRowChoices[] = {RowChoice::kKeep, RowChoice::kSkip};

template <class T, std::size_t N>
T chosen(const std::string_view (&names)[N], const T (&values)[N], std::string_view name) {
  for (std::size_t i = 0; i < N; ++i) {
    if (names[i] == name) return values[i];
  }
  return {};
}

/// 0 if the text is not a delimiter.
char delimiter_of(std::string_view text) {
  if (text == "tab" || text == "TAB" || text == "\\t") return '\t';
  const bool is_ascii = text.size() == 1 && static_cast<unsigned char>(text.front()) < 0x80;
  return is_ascii && text.find_first_of("\"\r\n") == std::string_view::npos ? text.front() : '\0';
}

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

using NamePair = std::pair<std::string, std::string>;

/// Splits COLUMN=NAME at the last '='. In a JSON array of the two, NAME can have a '=' too.
std::optional<NamePair> name_pair_of(std::string_view text) {
  if (const Result<Value> array = json::parse(text); array && array->is<Value::List>()) {
    const Value::List& names = *array->as<Value::List>();
    if (names.size() == 2 && names[0].is<std::string>() && names[1].is<std::string>() &&
        !names[1].as<std::string>()->empty())
      return NamePair(*names[0].as<std::string>(), *names[1].as<std::string>());
  }
  const std::size_t equals = text.rfind('=');
  if (equals == std::string_view::npos || equals + 1 == text.size()) return std::nullopt;
  return NamePair(text.substr(0, equals), text.substr(equals + 1));
}

std::string check_rename(std::string_view text) {
  return name_pair_of(text) ? ""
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

std::vector<std::string> column_names_of(std::string_view text) {
  std::vector<std::string> names;
  // In a JSON array, a name can have commas and outer spaces.
  if (const Result<Value> array = json::parse(text); array && array->is<Value::List>()) {
    for (const Value& name : *array->as<Value::List>())
      names.push_back(name.is<std::string>() ? *name.as<std::string>() : json::to_text(name));
    return names;
  }
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    names.emplace_back(base::trim_blanks(text.substr(begin, end - begin)));
    begin = end + 1;
  }
  return names;
}

struct InputSetting {
  /// Here, `repeats` means that one file can have several values.
  Field field;
  void (*apply)(InputOptions& in, const std::string& text) = nullptr;
};

constexpr InputSetting kInputSettings[] = {
    {{.name = "type",
      .placeholder = "TYPE",
      .help = "The node or edge type of the rows (default: from the header or the file name)"},
     [](InputOptions& in, const std::string& text) { in.type = text; }},
    {{.name = "table_name",
      .placeholder = "NAME",
      .help = "Give the rows the type that a file of this name would give"},
     [](InputOptions& in, const std::string& text) { in.type = text; }},
    {{.name = "from_column", .placeholder = "COLUMN", .help = "The column with each edge's source"},
     [](InputOptions& in, const std::string& text) { in.from_column = text; }},
    {{.name = "to_column", .placeholder = "COLUMN", .help = "The column with each edge's target"},
     [](InputOptions& in, const std::string& text) { in.to_column = text; }},
    {{.name = "from_type",
      .placeholder = "TYPE",
      .help = "The node type of the sources, if the edge type has several"},
     [](InputOptions& in, const std::string& text) { in.from_type = text; }},
    {{.name = "to_type",
      .placeholder = "TYPE",
      .help = "The node type of the targets, if the edge type has several"},
     [](InputOptions& in, const std::string& text) { in.to_type = text; }},
    {{.name = "create_nodes",
      .type = FieldType::kFlag,
      .help = "Create the endpoint nodes that do not exist"},
     [](InputOptions& in, const std::string&) { in.create_nodes = true; }},
    {{.name = "undirected",
      .placeholder = "ANSWER",
      .help = "Whether the edges have no direction (default: as a graph file says)",
      .choices = kAnswerNames},
     [](InputOptions& in, const std::string& text) { in.is_undirected = text == "yes"; }},
    {{.name = "foreign_key",
      .type = FieldType::kFlag,
      .help = "Load only <from_column> and <to_column>, and skip the rows where one is null"_refs},
     [](InputOptions& in, const std::string&) { in.foreign_key = true; }},
    {{.name = "skip_dangling",
      .type = FieldType::kFlag,
      .help = "With <foreign_key>: also skip the rows whose endpoint does not exist"_refs},
     [](InputOptions& in, const std::string&) { in.skip_dangling = true; }},
    {{.name = "reference",
      .placeholder = "COLUMN=TYPE",
      .help = "The column holds keys of this node type; also as a JSON array of the two names; "
              "implies inference; repeatable",
      .check = check_reference,
      .repeats = true},
     [](InputOptions& in, const std::string& text) {
       if (const auto names = name_pair_of(text))
         in.references.emplace_back(names->first, names->second);
     }},
    {{.name = "id_column", .placeholder = "COLUMN", .help = "The column that identifies a row"},
     [](InputOptions& in, const std::string& text) { in.id_column = text; }},
    {{.name = "ids",
      .placeholder = "STYLE",
      .help = "How JSON Lines records write keys as ids",
      .choices = kIdStyleNames},
     [](InputOptions& in, const std::string& text) {
       in.values.ids = text == "braid" ? IdStyle::kBraid : IdStyle::kOmniGraph;
     }},
    {{.name = "rename",
      .placeholder = "OLD=NEW",
      .help =
          "Load column OLD into property NEW; also as a JSON array of the two names; repeatable",
      .check = check_rename,
      .repeats = true},
     [](InputOptions& in, const std::string& text) {
       if (const auto names = name_pair_of(text))
         in.rename.emplace_back(names->first, names->second);
     }},
    {{.name = "skip_column",
      .placeholder = "COLUMN",
      .help = "Do not load this column; repeatable",
      .check = nullptr,
      .repeats = true},
     [](InputOptions& in, const std::string& text) { in.skip.push_back(text); }},
    {{.name = "input_format",
      .placeholder = "FORMAT",
      .help = "The file format (default: detected)",
      .choices = kInputFormatNames},
     [](InputOptions& in, const std::string& text) {
       in.format = chosen(kInputFormatNames, kInputFormats, text);
       if (text == "tsv" && in.csv.delimiter == 0) in.csv.delimiter = '\t';
     }},
    {{.name = "table",
      .placeholder = "NAME",
      .help = "One table of a database, one sheet, or the nodes or edges of a graph file"},
     [](InputOptions& in, const std::string& text) { in.table = text; }},
    {{.name = "json_rows",
      .placeholder = "MEMBER",
      .help = "The array of rows in a JSON object, such as data or result.items"},
     [](InputOptions& in, const std::string& text) { in.json_rows = text; }},
    {{.name = "delimiter",
      .placeholder = "CHAR",
      .help = "The CSV field delimiter, or \"tab\" (default: detected)",
      .check = check_delimiter},
     [](InputOptions& in, const std::string& text) { in.csv.delimiter = delimiter_of(text); }},
    {{.name = "quotes",
      .placeholder = "ANSWER",
      .help = "Whether double quotes enclose CSV fields (default: detected)",
      .choices = kAnswerNames},
     [](InputOptions& in, const std::string& text) { in.csv.has_quotes = text == "yes"; }},
    {{.name = "encoding",
      .placeholder = "NAME",
      .help = "The text encoding, such as windows-1252 (default: UTF-8)"},
     [](InputOptions& in, const std::string& text) { in.csv.encoding = text; }},
    {{.name = "header",
      .type = FieldType::kFlag,
      .help = "The first CSV row names the columns (default: detected)"},
     [](InputOptions& in, const std::string&) { in.csv.has_header = true; }},
    {{.name = "no_header", .type = FieldType::kFlag, .help = "The first CSV row is data"},
     [](InputOptions& in, const std::string&) { in.csv.has_header = false; }},
    {{.name = "skip_lines",
      .type = FieldType::kInteger,
      .placeholder = "N",
      .help = "Skip N lines at the start of a CSV file (default: detected)",
      .check = check_line_count},
     [](InputOptions& in, const std::string& text) {
       in.csv.skip_lines = static_cast<std::uint32_t>(count_of(text).value_or(0));
     }},
    {{.name = "columns", .placeholder = "A,B,...", .help = "The names of the CSV columns"},
     [](InputOptions& in, const std::string& text) { in.csv.columns = column_names_of(text); }},
    {{.name = "total_row",
      .placeholder = "ACTION",
      .help = "What to do with a row of totals (default: skip it if it holds the sums)",
      .choices = schema::kRowChoiceWords},
     [](InputOptions& in, const std::string& text) {
       in.total_row = chosen(schema::kRowChoiceWords, kRowChoices, text);
     }},
    {{.name = "after_gap",
      .placeholder = "ACTION",
      .help = "What to do with the rows of a sheet that follow a gap in its table",
      .choices = schema::kRowChoiceWords},
     [](InputOptions& in, const std::string& text) {
       in.after_gap = chosen(schema::kRowChoiceWords, kRowChoices, text);
     }},
    {{.name = "skip_hyperedges",
      .type = FieldType::kFlag,
      .help = "Leave out the hyperedges of a graph file"},
     [](InputOptions& in, const std::string&) { in.skip_hyperedges = true; }},
    {{.name = "spaces",
      .placeholder = "ACTION",
      .help = "What to do with spaces around an unquoted CSV field (default: trim and warn)",
      .choices = kOuterSpacesNames},
     [](InputOptions& in, const std::string& text) {
       in.values.spaces = text == "keep" ? OuterSpaces::kKeep : OuterSpaces::kTrim;
     }},
    {{.name = "decimal_mark",
      .placeholder = "CHAR",
      .help = "The decimal mark, a point or a comma (default: detected)",
      .check = check_decimal_mark},
     [](InputOptions& in, const std::string& text) { in.values.decimal_mark = text.front(); }},
    {{.name = "date_order",
      .placeholder = "ORDER",
      .help = "Whether the day or the month is first in a date such as 01/02/2026",
      .choices = schema::kDateOrderWords},
     [](InputOptions& in, const std::string& text) {
       in.values.date_order = chosen(schema::kDateOrderWords, kDateOrders, text);
     }},
    {{.name = "years_from",
      .type = FieldType::kInteger,
      .placeholder = "YEAR",
      .help = "The first of the 100 years that a two-digit year can mean, such as 1930",
      .check = check_first_year},
     [](InputOptions& in, const std::string& text) {
       in.values.years_from = schema::first_year_of(text);
     }},
    {{.name = "time_unit",
      .placeholder = "UNIT",
      .help = "The unit of an integer in a Date or DateTime; digits means YYYYMMDD",
      .choices = schema::kTimeUnitWords},
     [](InputOptions& in, const std::string& text) {
       in.values.time_unit = chosen(schema::kTimeUnitWords, kTimeUnits, text);
     }},
    {{.name = "truncate_times",
      .type = FieldType::kFlag,
      .help = "Drop the part of a time that its property cannot hold, without a warning"},
     [](InputOptions& in, const std::string&) { in.values.truncate_times = true; }},
    {{.name = "extended_json",
      .type = FieldType::kFlag,
      .help = R"(Read an object such as {"$date": "2026-01-31"} in JSON as that value)"},
     [](InputOptions& in, const std::string&) { in.values.is_extended_json = true; }},
    {{.name = "null",
      .placeholder = "TEXT",
      .help = "An unquoted CSV field that means null, such as NA; repeatable",
      .check = nullptr,
      .repeats = true},
     [](InputOptions& in, const std::string& text) { in.values.null_values.push_back(text); }},
    {{.name = "list_delimiter",
      .placeholder = "CHAR",
      .help = "The delimiter between the elements of a list (default: a semicolon)",
      .check = check_list_delimiter},
     [](InputOptions& in, const std::string& text) {
       in.values.list_delimiter = text.size() == 1 ? text.front() : delimiter_of(text);
     }},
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
    for (const InputSetting& setting : kInputSettings)
      all.emplace_back(setting.field).repeats = true;
    return all;
  }();
  return kAll;
}

std::vector<Field> single_input_fields() {
  std::vector<Field> all;
  for (const InputSetting& setting : kInputSettings) all.push_back(setting.field);
  return all;
}

base::MarkedText check_input_fields(const Arguments& arguments, const Field& files) {
  for (const InputSetting& setting : kInputSettings) {
    if (arguments.has(setting.field) && !arguments.has(files) &&
        !is_switched_off(setting.field.name, arguments.text(setting.field)))
      return fmt::format("{} requires {}", setting.field.reference(), files.reference());
    std::string problem = check_placement(arguments.file_groups, setting.field, files);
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
    const auto* const setting = std::ranges::find(
        kInputSettings, name, [](const InputSetting& each) { return each.field.name; });
    const bool is_known = setting != std::end(kInputSettings);
    if (!is_known || (!setting->field.is_flag() && setting->field.check != nullptr &&
                      !setting->field.check(value).empty()))
      return invalid_field(Field{.name = name}.spelled(), "the stored option is not valid");
    setting->apply(file.options, value);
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
