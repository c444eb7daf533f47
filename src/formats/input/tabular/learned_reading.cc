// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/learned_reading.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "formats/input/tabular/csv/layout.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/stored_names.h"
#include "formats/input/tabular/row_ids.h"

namespace braid::tabular {
namespace {

class ReadingLearner {
 public:
  ReadingLearner(const Input& input, const Findings& found, const ReadColumns& read,
                 OptionList options)
      : planned_(input.planned), found_(found), read_(read), options_(std::move(options)) {}

  /// A comma is the default, and is recorded only if something else depends on it.
  void learn_delimiter() {
    const char delimiter = found_.csv.delimiter;
    if (delimiter == 0) return;
    const std::string_view stored = option_in(options_, "delimiter");
    if (!stored.empty() && delimiter_of(stored) != delimiter) {
      changes_.push_back(fmt::format("its delimiter is {} instead of {}",
                                     csv::delimiter_name(delimiter),
                                     csv::delimiter_name(delimiter_of(stored))));
    }
    if (delimiter != ',' || !stored.empty() || has_matter("decimal_mark") ||
        has_matter("date_order"))
      set("delimiter", delimiter == '\t' ? "tab" : std::string(1, delimiter));
    if (option_in(options_, "input_format") == "tsv") set("input_format", "csv");
  }

  /// The encoding stays, because it applies only to text that is not UTF-8.
  void learn_encoding() {
    const std::string encoding(option_in(options_, "encoding"));
    if (!found_.is_utf8.has_value() || encoding.empty() || names_utf8(encoding)) return;
    if (*found_.is_utf8 && !has_option(options_, kWasUtf8))
      changes_.push_back("its text is UTF-8 instead of " + encoding);
    erase_option(options_, kWasUtf8);
    if (*found_.is_utf8) options_.emplace_back(kWasUtf8, "");
  }

  /// `is_doubted`: the reader has warned that the header may be data.
  void learn_header(bool is_doubted) {
    const CsvOptions& found = found_.csv;
    if (found.has_quotes.has_value() && !has_option(options_, "quotes")) set("quotes", "no");
    if (found.has_header == true && has_option(options_, "no_header")) {
      changes_.emplace_back("it has a header");
      erase_option(options_, "no_header");
      erase_option(options_, "columns");
    }
    if (found.has_header == false) {
      erase_option(options_, kHeaderNames);
      erase_option(options_, "header");
      if (has_option(options_, "columns")) set("no_header", "");
    }
    if (found.skip_lines && (*found.skip_lines > 0 || has_option(options_, "skip_lines")))
      set("skip_lines", std::to_string(*found.skip_lines));
    const bool is_wanted =
        is_doubted || std::ranges::any_of(options_, [](const Option& each) {
          return is_one_of(each.first, {kHeaderNames, "skip_lines", "header", "columns"});
        });
    // The names of `columns` belong to the header that they were given for.
    if (!is_wanted || has_option(options_, "no_header") ||
        (has_option(options_, kHeaderNames) && has_option(options_, "columns")))
      return;
    std::vector<std::string> names = found_.header;
    for (const Column& column : read_.columns) {
      if (!found_.is_csv && !read_.is_json && column.name != kRowIdColumn)
        names.push_back(column.name);
    }
    if (std::ranges::count(names, "") == std::ssize(names)) return;
    std::ranges::replace(names, "", "#");
    set(kHeaderNames, names_text(names));
  }

  void learn_spellings() {
    OptionList shown = found_.spellings;
    for (const Column& column : read_.columns) {  // other formats can have amounts
      if (!found_.is_csv && column.has_commas && column.values.decimal_mark != 0)
        shown.emplace_back(column.name, std::string(1, column.values.decimal_mark));
    }
    const bool may_have_commas = has_matter("decimal_mark") || planned_.has_both_marks ||
                                 found_.csv.delimiter == ';' ||
                                 std::ranges::any_of(read_.columns, &Column::has_commas);
    std::erase_if(options_, [&](const Option& each) {
      return found_.outdated.contains(std::string(matter_of(each)));
    });
    OptionList spellings;
    std::set<std::string> marks;
    for (const auto& [column, word] : shown) {
      if (word.size() == 1) marks.insert(word);
      if (word != "." || may_have_commas)
        spellings.emplace_back(kSpelling, pair_text(column, word));
    }
    options_ = overlaid(std::move(options_), spellings);
    // It then holds for a new column too.
    if (marks == std::set<std::string>{","} && found_.is_csv && found_.csv.delimiter != ',' &&
        !has_option(options_, "decimal_mark"))
      set("decimal_mark", ",");
  }

  OptionList finish(load::Warnings& warnings) && {
    if (!changes_.empty()) {
      warnings.add(
          {"stored_option", "the file was read as it shows, and not as earlier ones were: " +
                                join_words(changes_, ", and ")});
    }
    for (const std::string& name : read_.with_signs) options_.emplace_back(kSignedColumn, name);
    std::erase_if(options_, [](const Option& each) {
      return is_one_of(each.first, {kBothMarks, kDelimiters}) ||
             (each.second == "false" &&
              is_one_of(each.first, {"truncate_times", "skip_hyperedges"}));
    });
    // An unchanged file must give the same list.
    std::ranges::sort(options_);
    options_.erase(std::ranges::unique(options_).begin(), options_.end());
    return std::move(options_);
  }

 private:
  void set(const char* name, std::string value) {
    erase_option(options_, name);
    options_.emplace_back(name, std::move(value));
  }
  bool has_matter(std::string_view matter) const {
    return std::ranges::count(options_, matter, matter_of) > 0;
  }

  const Reading& planned_;
  const Findings& found_;
  const ReadColumns& read_;
  OptionList options_;
  std::vector<std::string> changes_;
};

}  // namespace

LearnedReading learn_reading(const Input& input, const Findings& found, const ReadColumns& read,
                             load::Warnings& warnings) {
  const StoredReading& stored = input.planned.stored;
  const OptionList given = input.options.origin ? input.options.origin->options : OptionList();
  const bool is_incomplete = read.is_json || read.columns.empty();
  LearnedReading out{with_exact_columns(other_options(given), read.columns, is_incomplete),
                     stored.table, reading_options(stored.head.value_or(OptionList())),
                     stored.needs_section};
  OptionList own = reading_options(given);
  out.applied.insert(out.applied.end(), own.begin(), own.end());
  // Of two values of an option, the later one has counted.
  OptionList last;
  for (const Option& each : with_exact_columns(own, read.columns, is_incomplete)) {
    if (!is_one_of(each.first, {"rename", "skip_column", "null"}))
      last = without_replaced(std::move(last), {each});
    last.push_back(each);
  }
  if (has_option(given, "json_rows")) last.emplace_back("json_rows", option_in(given, "json_rows"));
  OptionList kept = with_stored_columns(stored, read.columns);
  std::erase_if(last, [&](const Option& each) { return std::ranges::count(kept, each) > 0; });
  ReadingLearner learner(input, found, read, overlaid(std::move(kept), last));
  learner.learn_spellings();
  learner.learn_delimiter();
  learner.learn_encoding();
  learner.learn_header(warnings.has("header", ""));
  out.table.options = std::move(learner).finish(warnings);
  return out;
}

}  // namespace braid::tabular
