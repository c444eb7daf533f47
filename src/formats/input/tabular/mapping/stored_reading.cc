// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/stored_reading.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/util/ascii.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular {
namespace {

std::string words_of_table(const std::string& file) {
  return schema::folded_case(join_words(file_words(file)));
}

/// The `options` with the name of the file, or else those whose names are like it if they agree.
const schema::LoadClause* options_clause_of(const schema::NamedDeclaration& plan,
                                            const std::string& file) {
  const std::string stem = file_stem(file).empty() ? "-" : file_stem(file);
  const std::size_t slash = file.rfind('/');
  const std::string folder = slash == std::string::npos ? "" : file_stem(file.substr(0, slash));
  for (const std::string& name : {folder + '/' + stem, stem}) {
    if (const auto* const own = schema::find_clause(&plan, "options", name)) return own;
  }
  const schema::LoadClause* found = nullptr;
  for (const schema::LoadClause& clause : plan.clauses) {
    if (clause.word != "options" || !is_planned_set(clause.arguments[0], file)) continue;
    if (found != nullptr && clauses_in_options(*found) != clauses_in_options(clause))
      return nullptr;
    found = &clause;
  }
  return found;
}

OptionList options_of_clauses(std::span<const schema::LoadClause> clauses) {
  OptionList out;
  for (const auto& [word, arguments] : clauses) {
    if (word == "rename" || word == kSpelling) {
      out.emplace_back(word, pair_text(arguments[0], arguments[1]));
    } else if (word == "header" || word == "columns") {
      out.emplace_back(word == "header" ? kHeaderNames : "columns", names_text(arguments));
    } else if (word == "skip") {
      out.emplace_back("skip_column", arguments[0]);
    } else if (is_one_of(word, {"input_format", "encoding", "json_rows", "delimiter", "quotes",
                                "spaces", "skip_lines", "no_header", "total_row", "after_gap",
                                "null", "list_delimiter", "time_unit", "date_order", "years_from",
                                "truncate_times", "decimal_mark", "skip_hyperedges"})) {
      const std::string value = arguments.empty() ? "" : arguments[0];
      out.emplace_back(word, value == "\t" && word != "null" ? "tab" : value);
    }
  }
  if (has_option(out, "columns") && !has_option(out, kHeaderNames) && !has_option(out, "no_header"))
    out.emplace_back("no_header", "");
  // Loads wrote the spellings of a file, and its delimiter unless that was a comma.
  if (has_option(out, kSpelling) && !has_option(out, "delimiter"))
    out.emplace_back("delimiter", ",");
  return out;
}

bool gives_number(const Option& option) {
  if (option.first == "skip_column") return base::is_digits(option.second);
  const auto names = option.first == "rename" ? name_pair_of(option.second) : std::nullopt;
  return names && base::is_digits(names->first);
}

/// Braid 0.2.0 stored the number of a column with the source, and its name in the plan.
void prefer_planned_names(const OptionList& planned, OptionList& head) {
  const auto skipped = std::ranges::count(head, "skip_column", &Option::first);
  const auto is_named = [&](const Option& own) {
    const auto names = std::ranges::count_if(planned, [&](const Option& each) {
      if (each.first != own.first || gives_number(each) || each.second.starts_with('#'))
        return false;
      return own.first == "skip_column" || without_replaced({each}, {own}).empty();
    });
    return names >= (own.first == "rename" ? 1 : skipped);
  };
  const OptionList all = head;
  std::erase_if(head, [&](const Option& each) {
    return gives_number(each) && std::ranges::count(all, Option(kSetByUser, each.first)) == 0 &&
           is_named(each);
  });
}

/// A type that was renamed has its former name in a `file` clause.
bool has_type(const TableToRead& table, const std::string& type) {
  if (type.empty()) return false;
  if (table.type.empty()) return is_same_type_name(words_of_table(table.file), type);
  return type == table.type || schema::find_clause(table.plan, "file", type) != nullptr;
}

OptionList own_options(const StoredOptions& stored, const TableToRead& table,
                       const TableOptions& own, const OptionList& planned) {
  if (stored.tables.empty()) return options_without_section(stored, planned);
  // The sections that fit best: 3 by name and type, 2 by name, 1 by type.
  std::vector<OptionList> best;
  int best_fit = 0;
  for (const TableOptions& each : stored.tables) {
    const bool is_of_type = each.type == own.type || has_type(table, each.type);
    const bool is_named =
        each.words == own.words && (is_of_type || each.type.empty() || own.type.empty());
    const int fit = (is_named ? 2 : 0) + (is_of_type ? 1 : 0);
    if (fit > best_fit) best.clear();
    if (fit >= best_fit) best.push_back(each.options);
    best_fit = std::max(fit, best_fit);
  }
  OptionList options = agreed_options(best);
  for (const char* const name : {kHeaderNames, "skip_lines", "columns", "no_header"}) {
    if (best_fit == 0) erase_option(options, name);
  }
  return stored.completed(std::move(options));
}

/// The tables of the type with a name like this one's count first.
OptionList inherited_options(const KnownSources& sources, const TableToRead& table,
                             const OptionList& planned) {
  const std::string words = words_of_table(table.file);
  const bool has_name = !is_generic_file_name(table.file) && !is_graph_table(table.file) &&
                        !is_placeholder_name(table.file);
  std::set<OptionList> alike;
  std::set<OptionList> others;
  std::set<OptionList> without_type;
  for (const KnownSource& source : sources.all) {
    const StoredOptions& stored = source.options;
    for (const TableOptions& each : stored.tables) {
      const bool is_alike = has_name && each.words == words;
      if (has_type(table, each.type))
        (is_alike ? alike : others).insert(stored.completed(each.options));
      if (each.type.empty() && is_alike) without_type.insert(stored.completed(each.options));
    }
    const auto is_its_type = [&](const std::string& type) { return has_type(table, type); };
    if (!stored.tables.empty() || std::ranges::none_of(source.types, is_its_type)) continue;
    OptionList own = options_without_section(stored, options_in_plan(table.plan, source.location));
    std::erase_if(own, [&](const Option& each) {
      return gives_number(each) && std::ranges::count(planned, each) == 0;
    });
    (has_name && words_of_table(source.location) == words ? alike : others).insert(std::move(own));
  }
  const std::set<OptionList>& chosen = !alike.empty()   ? alike
                                       : others.empty() ? without_type
                                                        : others;
  const OptionList agreed = agreed_options(std::vector(chosen.begin(), chosen.end()));
  // Where the sources have a spelling or disagree about it, that of the plan does not apply.
  OptionList start = planned;
  for (const OptionList& each : chosen) {
    for (const Option& option : each) {
      const std::string_view matter = matter_of(option);
      if (is_one_of(matter, {"decimal_mark", "date_order"}))
        std::erase_if(start, [&](const Option& own) { return matter_of(own) == matter; });
    }
  }
  return overlaid(std::move(start), agreed);
}

void add_stored_values(const ValueOptions& stored, ValueOptions& values) {
  for (const std::string& word : stored.null_values) {
    if (std::ranges::count(values.null_values, word) == 0) values.null_values.push_back(word);
  }
  if (values.list_delimiter == ValueOptions().list_delimiter)
    values.list_delimiter = stored.list_delimiter;
  if (values.time_unit == TimeUnit::kDefault) values.time_unit = stored.time_unit;
  if (values.date_order == DateOrder::kDetect) values.date_order = stored.date_order;
  if (values.years_from == 0) values.years_from = stored.years_from;
  if (values.spaces == OuterSpaces::kDefault) values.spaces = stored.spaces;
  values.truncate_times = values.truncate_times || stored.truncate_times;
}

/// A stored encoding and delimiter yield to the file even if they are new.
void add_confirmed_options(const OptionList& confirmed, InputOptions& options) {
  const OptionList present = list_options(options);
  for (const Option& each : without_replaced(confirmed, present)) {
    if (!is_one_of(each.first, {"encoding", "delimiter"})) apply_option(each, options);
  }
}

}  // namespace

OptionList options_in_plan(const schema::NamedDeclaration* plan, const std::string& file) {
  if (plan == nullptr) return {};
  OptionList general = options_of_clauses(plan->clauses);
  if (const schema::LoadClause* const own = options_clause_of(*plan, file)) {
    for (const char* const name : {"null", "list_delimiter", "time_unit", "spaces"})
      erase_option(general, name);
    return overlaid(std::move(general), options_of_clauses(clauses_in_options(*own)));
  }
  if (is_usual_file(*plan, file)) return general;
  // Where the files disagree, nothing is known about another one.
  std::set<std::string> words;
  const auto add_words = [&](const OptionList& options) {
    for (const Option& each : options) {
      if (is_one_of(matter_of(each), {"decimal_mark", "date_order"}))
        words.insert(each.second.substr(each.second.rfind('=') + 1));
    }
  };
  for (const schema::LoadClause& clause : plan->clauses) {
    if (clause.word == "options") add_words(options_of_clauses(clauses_in_options(clause)));
  }
  if (!words.empty()) add_words(general);
  if (words.contains("dmy") && words.contains("mdy"))
    general = without_replaced(std::move(general), {{"date_order", ""}});
  if (words.contains(".") && words.contains(",")) {
    general = without_replaced(std::move(general), {{"decimal_mark", ""}});
    general.emplace_back(kBothMarks, "");
  }
  return general;
}

OptionList options_without_section(StoredOptions stored, const OptionList& planned) {
  prefer_planned_names(planned, stored.head);
  return stored.completed(planned);
}

StoredReading stored_reading(const KnownSources* sources, const TableToRead& table) {
  const InputOptions& options = table.options;
  StoredReading out{{options.foreign_key ? options.type : table.type, words_of_table(table.file)}};
  OptionList& found = out.table.options;
  const OptionList planned = options_in_plan(table.plan, table.file);
  const OptionList given = options.origin ? options.origin->options : OptionList();
  const std::optional<KnownSource> own =
      sources != nullptr && options.origin ? sources->find(options) : std::nullopt;
  if (own) {
    const StoredOptions& stored = own->options;
    found = own_options(stored, table, out.table, table.is_export ? OptionList() : planned);
    out.confirmed = without_replaced(stored.new_options(), given);
    out.head = stored.head;
    out.header = own->header;
    const auto is_set = [&](const Option& each) {
      return each.first == kSetByUser ||
             std::ranges::count(stored.head, Option(kSetByUser, each.first)) > 0;
    };
    out.is_exact =
        !stored.tables.empty() && std::ranges::all_of(reading_options(stored.head), is_set);
    out.needs_section = !stored.tables.empty() || !reading_options(stored.head).empty();
  } else {
    found = sources == nullptr ? planned : inherited_options(*sources, table, planned);
    out.is_exact = planned.empty();
    if (has_option(given, "null")) erase_option(found, "null");
  }
  out.needs_section = out.needs_section || !found.empty();
  // A foreign key is read like its nodes, but has other columns.
  if (options.foreign_key && (!own || own->options.tables.empty())) {
    std::erase_if(found, [&](const Option& each) {
      return is_one_of(each.first, {"rename", "skip_column"}) &&
             (!own || std::ranges::count(own->options.head, each) == 0);
    });
  }
  if (table.is_export && !own) found.clear();
  if (table.is_export) out.table.type.clear();
  // An option that repeats the stored one keeps what is known beside it.
  OptionList changed = given;
  std::erase_if(changed, [&](const Option& each) { return std::ranges::count(found, each) > 0; });
  keep_former_delimiter(changed, found);
  found = without_replaced(std::move(found), changed);
  return out;
}

void apply_stored_reading(StoredReading stored, Input& input) {
  InputOptions& options = input.options;
  add_confirmed_options(stored.confirmed, options);
  InputOptions own;
  Reading& planned = input.planned = {};
  for (const Option& each : stored.table.options) {
    apply_option(each, own);
    if (each.first == kHeaderNames) planned.header = names_in(each.second);
    if (each.first == kBothMarks) planned.has_both_marks = true;
    if (each.first == kDelimiters) planned.delimiters = each.second;
    if (const auto names = each.first == kSpelling ? name_pair_of(each.second) : std::nullopt)
      planned.spellings[column_key(names->first)] = names->second;
  }
  planned.is_csv = own.format == InputFormat::kCsv;
  planned.csv = own.csv;
  planned.json_rows = own.json_rows;
  planned.rename = own.rename;
  planned.decimal_mark = own.values.decimal_mark;
  if (!planned.header.empty()) planned.csv.has_header = true;
  if (planned.delimiters.empty() && own.csv.delimiter != 0) planned.delimiters += own.csv.delimiter;
  if (options.values.date_order == DateOrder::kDetect) planned.date_order = own.values.date_order;
  add_stored_values(own.values, options.values);
  if (options.total_row == RowChoice::kDetect) options.total_row = own.total_row;
  if (options.after_gap == RowChoice::kDetect) options.after_gap = own.after_gap;
  options.skip_hyperedges = options.skip_hyperedges || own.skip_hyperedges;
  CsvOptions& csv = options.csv;
  if (csv.encoding.empty() && names_utf8(own.csv.encoding)) csv.encoding = own.csv.encoding;
  // Without the names of a header, nothing in the file can confirm these.
  if (planned.header.empty() && csv.columns.empty() &&
      (!own.csv.columns.empty() || own.csv.has_header == true)) {
    planned.assumes_no_header = !csv.has_header.has_value() && own.csv.has_header == false;
    if (!csv.has_header.has_value()) csv.has_header = own.csv.has_header;
    csv.columns = own.csv.columns;
  }
  planned.stored = std::move(stored);
}

}  // namespace braid::tabular
