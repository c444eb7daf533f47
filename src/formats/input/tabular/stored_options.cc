// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/stored_options.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "base/value/json_text.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/mapping/names.h"
#include "storage/schema/load_declaration.h"

namespace braid::tabular {
namespace {

/// It begins a section. Its value is the type, a line break and the words.
constexpr std::string_view kSectionOption = "table_of";
constexpr std::string_view kFlagOff = "false";

/// By kInputFormatNames. The other names are those of RDF.
constexpr InputFormat kNamedFormats[] = {
    InputFormat::kCsv,     InputFormat::kCsv,          InputFormat::kJson,    InputFormat::kJson,
    InputFormat::kParquet, InputFormat::kArrow,        InputFormat::kGraphMl, InputFormat::kGexf,
    InputFormat::kGml,     InputFormat::kMatrixMarket, InputFormat::kSqlite,  InputFormat::kXlsx};
constexpr std::string_view kIdStyleWords[] = {"braid", "omnigraph"};
constexpr std::string_view kOuterSpacesWords[] = {"trim", "keep"};

/// Calls `visit(name, member)` for the options that have one value, and with the words of its
/// enumeration from 1 for those that are one.
template <class Options, class Visitor>
void visit_plain_options(Options& in, const Visitor& visit) {
  visit("type", in.type);
  visit("table", in.table);
  visit("from_column", in.from_column);
  visit("to_column", in.to_column);
  visit("from_type", in.from_type);
  visit("to_type", in.to_type);
  visit("id_column", in.id_column);
  visit("json_rows", in.json_rows);
  visit("encoding", in.csv.encoding);
  visit("create_nodes", in.create_nodes);
  visit("foreign_key", in.foreign_key);
  visit("skip_dangling", in.skip_dangling);
  visit("skip_hyperedges", in.skip_hyperedges);
  visit("truncate_times", in.values.truncate_times);
  visit("extended_json", in.values.is_extended_json);
  visit("undirected", in.is_undirected);
  visit("quotes", in.csv.has_quotes);
  visit("delimiter", in.csv.delimiter);
  visit("decimal_mark", in.values.decimal_mark);
  visit("skip_column", in.skip);
  visit("null", in.values.null_values);
  visit("rename", in.rename);
  visit("reference", in.references);
  visit("ids", in.values.ids, kIdStyleWords);
  visit("spaces", in.values.spaces, kOuterSpacesWords);
  visit("date_order", in.values.date_order, schema::kDateOrderWords);
  visit("time_unit", in.values.time_unit, schema::kTimeUnitWords);
  visit("total_row", in.total_row, schema::kRowChoiceWords);
  visit("after_gap", in.after_gap, schema::kRowChoiceWords);
}

struct OptionParser {
  const std::string& text;

  void operator()(std::string& out) const { out = text; }
  void operator()(bool& out) const { out = text != kFlagOff; }
  void operator()(std::optional<bool>& out) const { out = text == "yes"; }
  void operator()(char& out) const { out = delimiter_of(text); }
  void operator()(std::vector<std::string>& out) const { out.push_back(text); }
  void operator()(OptionList& out) const {
    if (auto names = name_pair_of(text)) out.push_back(*std::move(names));
  }
  template <class Enum>
  void operator()(Enum& out, std::span<const std::string_view> words) const {
    const auto found = std::ranges::find(words, text);
    if (found != words.end()) out = static_cast<Enum>(found - words.begin() + 1);
  }
};

struct OptionPrinter {
  const char* name;
  OptionList& out;

  void operator()(const std::string& text) const {
    if (!text.empty()) out.emplace_back(name, text);
  }
  void operator()(bool is_on) const {
    if (is_on) out.emplace_back(name, "");
  }
  void operator()(std::optional<bool> answer) const {
    if (answer) out.emplace_back(name, *answer ? "yes" : "no");
  }
  void operator()(char mark) const {
    if (mark != 0) out.emplace_back(name, mark == '\t' ? "tab" : std::string(1, mark));
  }
  void operator()(const std::vector<std::string>& texts) const {
    for (const std::string& text : texts) out.emplace_back(name, text);
  }
  void operator()(const OptionList& pairs) const {
    for (const auto& [column, target] : pairs) out.emplace_back(name, pair_text(column, target));
  }
  template <class Enum>
  void operator()(Enum value, std::span<const std::string_view> words) const {
    if (value != Enum{}) out.emplace_back(name, words[static_cast<std::size_t>(value) - 1]);
  }
};

/// Nothing unless the text is a JSON array of scalars.
std::optional<std::vector<std::string>> names_in_array(std::string_view text) {
  if (base::utf8_end(text) != text.size()) return std::nullopt;
  text = base::trim(text, " \t\r\n");
  columnar::JsonCursor cursor(text);
  columnar::JsonToken token;
  if (!text.starts_with('[') || !cursor.value(token)) return std::nullopt;
  std::vector<std::string> names;
  for (;;) {
    const auto step = cursor.element(names.empty());
    if (step == columnar::JsonCursor::Step::end && cursor.position() == text.size()) return names;
    if (step != columnar::JsonCursor::Step::more || !cursor.value(token) || token.is_bracket())
      return std::nullopt;
    const bool is_string = token.kind == columnar::JsonToken::Kind::string;
    names.push_back(is_string ? cursor.string(token) : std::string(cursor.raw(token)));
  }
}

/// Such an option only removes the stored one, so that the header is detected again.
bool is_header_switched_off(const Option& option) {
  return is_one_of(option.first, {"header", "no_header"}) && option.second == "false";
}

/// What an option decides. A later option replaces those that decide any of the same.
std::vector<std::string> subjects_of(const Option& option) {
  const auto& [name, value] = option;
  if (name == "no_header") return {"header"};
  if (name == "table_name") return {"type"};
  if (is_one_of(name, {"skip_column", "null", kSetByUser, kApplied, kSignedColumn}))
    return {name + '=' + value};
  if (!is_one_of(name, {"rename", "reference", kSpelling})) return {name};
  const auto [column, target] = name_pair_of(value).value_or(Option(value, ""));
  if (name == "rename") return {"rename=" + column, "rename to=" + target};
  return {name + '=' + column};
}

/// Whether one of these subjects outdates what an earlier file has shown.
bool is_outdated(const Option& earlier, const std::set<std::string>& subjects) {
  const auto has = [&](std::string_view name) { return subjects.contains(std::string(name)); };
  if (earlier.first == kHeaderNames) return has("skip_lines") || has("header") || has("columns");
  if (earlier.first == kWasUtf8) return has("encoding");
  if (earlier.first == kBothMarks) return has("decimal_mark");
  return earlier.first == kSpelling && has(matter_of(earlier));
}

/// The marks or orders that the options state.
std::set<std::string> words_of_matter(const OptionList& options, std::string_view matter) {
  std::set<std::string> words;
  for (const Option& each : options) {
    if (matter_of(each) == matter) words.insert(each.second.substr(each.second.rfind('=') + 1));
  }
  return words;
}

/// A table without such numbers or dates has no say in their spelling. A decimal point is the
/// default, so it is recorded only beside a semicolon.
void add_agreed_spellings(std::span<const OptionList> tables, std::string_view matter,
                          OptionList& agreed) {
  std::set<std::string> words;
  OptionList all;
  for (const OptionList& table : tables) {
    std::set<std::string> own = words_of_matter(table, matter);
    if (matter == "decimal_mark" && has_option(table, kBothMarks)) own = {".", ","};
    if (matter == "decimal_mark" && own.empty() && option_in(table, "delimiter") != ";")
      own = {"."};
    words.merge(own);
    for (const Option& each : table) {
      if (matter_of(each) == matter && std::ranges::count(all, each) == 0) all.push_back(each);
    }
  }
  if (words.size() == 1) agreed = overlaid(std::move(agreed), all);
  if (words.size() > 1 && words.contains(",") && !has_option(agreed, kBothMarks) &&
      words_of_matter(agreed, matter).empty())
    agreed.emplace_back(kBothMarks, "");
}

}  // namespace

char delimiter_of(std::string_view text) {
  if (text == "tab" || text == "TAB" || text == "\\t") return '\t';
  const bool is_ascii = text.size() == 1 && base::is_ascii_byte(text.front());
  return is_ascii && text.find_first_of("\"\r\n") == std::string_view::npos ? text.front() : '\0';
}

std::optional<Option> name_pair_of(std::string_view text) {
  if (const auto names = names_in_array(text);
      names && names->size() == 2 && !names->back().empty())
    return Option(names->front(), names->back());
  const std::size_t equals = text.rfind('=');
  if (equals == std::string_view::npos || equals + 1 == text.size()) return std::nullopt;
  return Option(text.substr(0, equals), text.substr(equals + 1));
}

std::string pair_text(const std::string& column, const std::string& name) {
  const std::string plain = column + '=' + name;
  const std::vector<std::string> both = {column, name};
  return name_pair_of(plain) == Option(column, name) ? plain : names_text(both);
}

std::vector<std::string> names_in(std::string_view text) {
  if (auto names = names_in_array(text)) return *std::move(names);
  std::vector<std::string> names;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    names.emplace_back(base::trim_blanks(text.substr(begin, end - begin)));
    begin = end + 1;
  }
  return names;
}

std::string names_text(std::span<const std::string> names) {
  std::string text = "[";
  for (const std::string& name : names) {
    if (text.size() > 1) text += ',';
    columnar::append_json_string(text, base::well_formed(name));
  }
  return text + ']';
}

void apply_option(const Option& option, InputOptions& out) {
  if (is_header_switched_off(option)) return;
  const std::string& name = option.first;
  const std::string& text = option.second;
  visit_plain_options(out, [&](std::string_view own, auto& member, const auto&... words) {
    if (own == name) OptionParser{text}(member, std::span<const std::string_view>(words)...);
  });
  if (name == "table_name") out.type = text;
  if (name == "header" || name == "no_header") out.csv.has_header = name == "header";
  if (name == "columns") out.csv.columns = names_in(text);
  if (name == "skip_lines")
    out.csv.skip_lines = base::parse_number<std::uint32_t>(text).value_or(0);
  if (name == "years_from") out.values.years_from = schema::first_year_of(text);
  if (name == "list_delimiter")
    out.values.list_delimiter = text.size() == 1 ? text.front() : delimiter_of(text);
  if (name != "input_format") return;
  const auto at = std::ranges::find(kInputFormatNames, text) - std::begin(kInputFormatNames);
  out.format = at < std::ssize(kNamedFormats) ? kNamedFormats[at] : InputFormat::kDetect;
  if (text == "tsv" && out.csv.delimiter == 0) out.csv.delimiter = '\t';
}

OptionList list_options(const InputOptions& options) {
  OptionList out;
  visit_plain_options(options, [&](const char* name, const auto& member, const auto&... words) {
    OptionPrinter{name, out}(member, std::span<const std::string_view>(words)...);
  });
  const CsvOptions& csv = options.csv;
  if (csv.has_header.has_value()) out.emplace_back(*csv.has_header ? "header" : "no_header", "");
  if (!csv.columns.empty()) out.emplace_back("columns", names_text(csv.columns));
  if (csv.skip_lines) out.emplace_back("skip_lines", std::to_string(*csv.skip_lines));
  if (options.values.years_from != 0)
    out.emplace_back("years_from", std::to_string(options.values.years_from));
  if (options.values.list_delimiter != ValueOptions().list_delimiter)
    OptionPrinter{"list_delimiter", out}(options.values.list_delimiter);
  const auto at = std::ranges::find(kNamedFormats, options.format) - std::begin(kNamedFormats);
  if (at < std::ssize(kNamedFormats)) out.emplace_back("input_format", kInputFormatNames[at]);
  return out;
}

bool is_frame_name(std::string_view path) {
  while (path.starts_with("./")) path.remove_prefix(2);
  return path.find_first_of("/.") == std::string_view::npos;
}

InputOrigin origin_of(const LoadSource& source) {
  const InputOptions options = source.options != nullptr ? *source.options : InputOptions();
  InputOrigin origin = options.origin.value_or(InputOrigin());
  if (origin.name.empty()) origin.name = source.name;
  if (!options.origin) origin.options = list_options(options);
  // A client that gives its directory also says which inputs are files.
  if (origin.location.empty() && (!options.origin || options.directory.empty()) &&
      !is_frame_name(origin.name))
    origin.location = origin.name;
  return origin;
}

bool is_reading_option(const Option& option) {
  if (option.first == "input_format") return is_one_of(option.second, {"csv", "tsv"});
  return !is_one_of(option.first,
                    {"type", "table_name", "table", "json_rows", "from_column", "to_column",
                     "from_type", "to_type", "id_column", "reference", "create_nodes",
                     "foreign_key", "skip_dangling", "undirected", "ids", "extended_json"});
}

OptionList reading_options(OptionList options) {
  std::erase_if(options, [](const Option& each) { return !is_reading_option(each); });
  return options;
}

OptionList other_options(OptionList options) {
  options.erase(std::ranges::find(options, kSectionOption, &Option::first), options.end());
  std::erase_if(options, is_reading_option);
  return options;
}

bool has_option(const OptionList& options, std::string_view name) {
  return std::ranges::find(options, name, &Option::first) != options.end();
}

std::string_view option_in(const OptionList& options, std::string_view name) {
  std::string_view last;
  for (const auto& [own, value] : options) {
    if (own == kSectionOption) break;
    if (own == name) last = value;
  }
  return last;
}

void erase_option(OptionList& options, std::string_view name) {
  std::erase_if(options, [name](const Option& each) { return each.first == name; });
}

std::string_view matter_of(const Option& option) {
  if (option.first != kSpelling) return option.first;
  return option.second.ends_with('y') ? "date_order" : "decimal_mark";
}

OptionList without_replaced(OptionList earlier, const OptionList& later) {
  if (later.empty()) return earlier;
  if (has_option(later, "header") && has_option(earlier, "no_header"))
    erase_option(earlier, "columns");
  std::set<std::string> subjects;
  for (const Option& each : later) {
    for (std::string& subject : subjects_of(each)) subjects.insert(std::move(subject));
  }
  const auto is_decided = [&](const std::string& subject) { return subjects.contains(subject); };
  std::erase_if(earlier, [&](const Option& each) {
    return is_outdated(each, subjects) || std::ranges::any_of(subjects_of(each), is_decided);
  });
  return earlier;
}

OptionList overlaid(OptionList earlier, const OptionList& later) {
  earlier = without_replaced(std::move(earlier), later);
  earlier.insert(earlier.end(), later.begin(), later.end());
  return earlier;
}

void keep_former_delimiter(const OptionList& later, OptionList& earlier) {
  const char former = delimiter_of(option_in(earlier, "delimiter"));
  if (former != 0 && has_option(later, "delimiter") && !has_option(earlier, kDelimiters))
    earlier.emplace_back(kDelimiters, std::string(1, former));
}

OptionList agreed_options(std::span<const OptionList> tables) {
  if (tables.empty()) return {};
  OptionList agreed = tables.front();
  if (std::ranges::count(tables, agreed) == std::ssize(tables)) return agreed;
  std::set<char> delimiters;
  for (const OptionList& table : tables) {
    const std::set<Option> own(table.begin(), table.end());
    std::erase_if(agreed, [&](const Option& each) { return !own.contains(each); });
    const std::string_view several = option_in(table, kDelimiters);
    const std::string_view one = option_in(table, "delimiter");
    delimiters.insert(several.begin(), several.end());
    if (several.empty()) delimiters.insert(one.empty() ? ',' : delimiter_of(one));
  }
  for (const char* const matter : {"decimal_mark", "date_order"})
    add_agreed_spellings(tables, matter, agreed);
  // These make sense only with the names of the header that they were found with.
  if (!has_option(agreed, kHeaderNames) && has_option(tables.front(), kHeaderNames)) {
    erase_option(agreed, "skip_lines");
    erase_option(agreed, "columns");
  }
  if (delimiters.size() > 1)
    agreed = overlaid(agreed, {{kDelimiters, std::string(delimiters.begin(), delimiters.end())}});
  std::ranges::stable_sort(agreed, {}, &Option::first);
  return agreed;
}

StoredOptions StoredOptions::of(const OptionList& list) {
  StoredOptions out;
  for (const Option& each : list) {
    if (each.first != kSectionOption) {
      (out.tables.empty() ? out.head : out.tables.back().options).push_back(each);
      continue;
    }
    const std::size_t end = each.second.rfind('\n');
    out.tables.push_back({each.second.substr(0, end), each.second.substr(end + 1)});
  }
  return out;
}

OptionList StoredOptions::list() const {
  OptionList out = head;
  for (const TableOptions& table : tables) {
    out.emplace_back(kSectionOption, table.type + '\n' + table.words);
    out.insert(out.end(), table.options.begin(), table.options.end());
  }
  return out;
}

void StoredOptions::compact() {
  std::map<std::string, std::map<std::string, std::vector<OptionList>>> by_type;
  for (TableOptions& table : std::exchange(tables, {}))
    by_type[table.type][table.words].push_back(std::move(table.options));
  for (const auto& [type, by_words] : by_type) {
    const auto first = std::ssize(tables);
    for (const auto& [words, parts] : by_words)
      tables.push_back({type, words, agreed_options(parts)});
    const auto own = std::span(tables).subspan(static_cast<std::size_t>(first));
    if (std::ranges::count(own, own.front().options, &TableOptions::options) == std::ssize(own))
      tables.erase(tables.begin() + first + 1, tables.end());
  }
}

OptionList StoredOptions::completed(OptionList section) const {
  const OptionList fresh = new_options();
  keep_former_delimiter(fresh, section);
  OptionList added;
  for (const Option& each : reading_options(head)) {
    if (each.first == kSetByUser) {
      std::erase_if(section, [&](const Option& own) {
        return own.first == each.second && std::ranges::count(head, own) == 0;
      });
    } else if (std::ranges::count(fresh, each) > 0 ||
               (std::ranges::count(head, Option(kSetByUser, each.first)) == 0 &&
                std::ranges::count(section, each) == 0)) {
      added.push_back(each);
    }
  }
  section = overlaid(std::move(section), added);
  std::erase_if(section, is_header_switched_off);
  return section;
}

OptionList StoredOptions::new_options() const {
  OptionList fresh = reading_options(head);
  std::erase_if(fresh, [&](const Option& each) {
    const auto has_it = [&](const TableOptions& table) {
      return std::ranges::count(table.options, each) > 0;
    };
    return std::ranges::count(head, Option(kSetByUser, each.first)) == 0 ||
           (is_one_of(each.first, {"rename", "skip_column", "null"}) &&
            std::ranges::any_of(tables, has_it));
  });
  return fresh;
}

}  // namespace braid::tabular
