// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/layout.h"

#include <algorithm>
#include <optional>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"
#include "base/util/warnings.h"
#include "formats/input/tabular/csv/edge_list.h"
#include "formats/input/tabular/csv/first_row.h"
#include "formats/input/tabular/csv/planned_layout.h"
#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/row_ids.h"

namespace braid::tabular::csv {
namespace {

constexpr std::size_t kSampledRows = 100;

/// A column's name without case, punctuation and Neo4j's type.
std::string comparable_name(std::string_view name) {
  if (name.find(": ") == std::string_view::npos && !name.ends_with(':'))
    name = name.substr(0, name.find(':'));
  std::string out;
  for (const char c : name.substr(0, 256)) {
    if (std::string_view(" _-.@#~").find(c) == std::string_view::npos) out += base::to_lower(c);
  }
  return out;
}

bool is_neo4j_name(std::string_view name) {
  name = name.substr(0, name.ends_with(')') ? name.rfind('(') : name.size());
  const std::size_t colon = name.find(':');
  return colon != std::string_view::npos && name.find_first_of(",;|\t") == std::string_view::npos &&
         base::is_one_of(name.substr(colon + 1), {"id", "start_id", "end_id", "label", "type"});
}

std::set<std::string> expected_names(const Input& input, const Series* series) {
  const InputOptions& options = input.options;
  std::set<std::string> names = {"id", "from", "to", "src", "dst"};
  const auto add = [&names](const std::vector<std::string>& more) {
    for (const std::string& name : more) {
      std::string comparable = comparable_name(name);
      if (!base::is_digits(comparable) && name != kRowIdColumn) names.insert(std::move(comparable));
    }
  };
  add(input.known_columns());
  add(options.skip);
  add(options.csv.columns);
  add({options.from_column, options.to_column, options.id_column});
  for (const auto& renamed : options.rename) add({renamed.first});
  if (series != nullptr) add(series->names);
  names.erase("");
  return names;
}

struct SampledRow : SplitRow {
  std::size_t end = 0;
  /// The number of distinct fields that are expected column names.
  std::size_t matches = 0;
  /// The number of fields that are numbers or dates.
  std::size_t values = 0;
  std::size_t empty_fields = 0;

  bool is_comment() const {
    return text.starts_with("# ") || text.starts_with("// ") ||
           (filled == 1 && text.starts_with('#'));
  }
};

/// The first rows, as one delimiter splits them.
struct Trial {
  char delimiter = ',';
  std::vector<SampledRow> rows = {};
  /// The most frequent number of fields above 1, and how many rows have it.
  std::size_t fields = 1;
  std::size_t agreeing = 0;
  /// The first row with the most matches.
  std::size_t best = 0;
  std::size_t matches = 0;
};

void find_usual_width(Trial& trial) {
  std::vector<std::size_t> widths;
  for (const SampledRow& row : trial.rows) {
    if (!row.is_comment() && row.misquoted == 0) widths.push_back(row.fields);
  }
  for (const std::size_t width : widths) {
    const auto count = static_cast<std::size_t>(std::count(widths.begin(), widths.end(), width));
    // A character in a few values of a single column is not a delimiter.
    const bool is_rare = width != widths.front() &&
                         (count < 2 || (count * 2 < widths.size() && width != widths.back()));
    if (width == 1 || is_rare || count <= trial.agreeing) continue;
    trial.fields = width;
    trial.agreeing = count;
  }
}

Trial try_delimiter(const Sample& sample, char delimiter, const std::set<std::string>& expected) {
  Trial trial{.delimiter = delimiter};
  Splitter splitter(sample.text,
                    {delimiter, sample.dialect.quoting, sample.dialect.splits_at_blanks});
  std::vector<Cell> cells;
  for (std::size_t counted = 0; counted < kSampledRows && trial.rows.size() < 100 * kSampledRows;) {
    SampledRow row;
    if (!splitter.next(row, cells)) break;
    if (row.is_unclosed && !sample.is_whole && counted > 0) break;
    row.end = splitter.offset();
    std::set<std::string> found;
    for (const Cell& cell : cells) {
      if (cell.text.empty()) ++row.empty_fields;
      if (is_neo4j_name(cell.text)) {
        ++row.matches;
      } else if (const auto name = expected.find(comparable_name(cell.text));
                 name != expected.end()) {
        found.insert(*name);
      } else if (is_number_or_date(cell.text)) {
        ++row.values;
      }
    }
    row.matches += found.size();
    if (row.matches > trial.matches && (counted == 0 || row.values == 0)) {
      trial.matches = row.matches;
      trial.best = trial.rows.size();
    }
    if (!row.is_comment()) ++counted;
    trial.rows.push_back(row);
  }
  find_usual_width(trial);
  return trial;
}

/// Whether the delimiter of `trial` only occurs in values, as in `AU;ID;TO`. That of `rival` then
/// gives most rows one width, and gives it to the row that `trial` would take for the header.
bool is_refuted(const Trial& trial, const Trial& rival) {
  if (trial.rows.empty() || rival.agreeing * 2 <= rival.rows.size()) return false;
  const auto header = trial.matches > 0
                          ? trial.rows.begin() + static_cast<std::ptrdiff_t>(trial.best)
                          : std::ranges::find(trial.rows, trial.fields, &SampledRow::fields);
  if (header == trial.rows.end()) return false;
  const auto same = std::ranges::find(rival.rows, header->offset, &SampledRow::offset);
  const auto fits_rival = [&](const SampledRow& row) {
    return row.fields == rival.fields && !row.is_comment();
  };
  if (same == rival.rows.end() || !fits_rival(*same)) return false;
  const auto fitting = std::count_if(header + 1, trial.rows.end(), [&](const SampledRow& row) {
    return row.fields >= header->filled && row.filled <= header->fields;
  });
  const bool is_below_rivals_header =
      same != rival.rows.begin() && fits_rival(*(same - 1)) && header != trial.rows.begin() &&
      std::any_of(trial.rows.begin(), header, [](const auto& row) { return row.fields == 1; });
  return is_below_rivals_header || fitting * 2 < trial.rows.end() - header - 1;
}

class LayoutDetector {
 public:
  LayoutDetector(const Sample& sample, const Input& input, const Series* series,
                 load::Warnings& warnings)
      : sample_(sample),
        input_(input),
        options_(input.options.csv),
        series_(series),
        warnings_(warnings),
        expected_(expected_names(input, series)) {}

  Result<Layout> detect() {
    layout_.is_continuation = try_continuation();
    if (!layout_.is_continuation) choose_delimiter();
    layout_.dialect = sample_.dialect;
    layout_.dialect.delimiter = trial_.delimiter;
    if (trial_.rows.empty()) return layout_;
    const std::optional<std::size_t> header =
        layout_.is_continuation ? std::nullopt : find_header();
    const std::size_t first = header ? *header : count_comments();
    const SampledRow& row = trial_.rows[first];
    if (std::max(row.fields, trial_.fields) > kColumnsMax) {
      return error_at(row, ErrorCode::resource_limit, "the file has too many columns")
          .with("limit", kColumnsMax);
    }
    if (first > 0) warn_of_titles(first);
    layout_.data_offset = header ? row.end : row.offset;
    if (header) {
      BRAID_TRY(read_header(row));
      if (has_row_names(first)) layout_.names.emplace(layout_.names.begin());
      layout_.written_names = layout_.names;
      layout_.header_lines = sample_.first_line + row.lines - 1;
      replace_planned_names(input_.planned, layout_.names);
    } else if (layout_.is_continuation) {
      layout_.names = series_->names;
      layout_.header = series_->header;
    } else {
      layout_.names.resize(trial_.fields);
    }
    if (header && options_.columns.empty() && layout_.names.size() > row.fields) {
      warn("row_names", row,
           "the header has one field fewer than the rows, so their first field was read as a row "
           "name, as R writes it; if it is not, name all columns with <columns>"_refs);
    }
    if (!options_.columns.empty()) layout_.names = options_.columns;
    find_trailing_delimiters(header ? first + 1 : first);
    return layout_;
  }

 private:
  void warn(base::WarningCode kind, const SampledRow& row, std::string message) {
    warnings_.add({kind, std::move(message), input_.name, sample_.first_line + row.lines});
  }
  Error error_at(const SampledRow& row, ErrorCode code, std::string message) const {
    return Error(code, std::move(message))
        .with("file", input_.name)
        .with("line", sample_.first_line + row.lines);
  }
  void warn_of_titles(std::size_t count) {
    warn("title_rows", trial_.rows[0],
         "skipped " + std::to_string(count) + " title or comment " + (count == 1 ? "row" : "rows") +
             " above the table, beginning with '" + row_excerpt(trial_.rows[0].text) +
             "'; pass <skip_lines "_refs +
             std::to_string(sample_.first_line + trial_.rows[count].lines - 1) +
             "> to accept this"_refs);
  }
  void warn_of_first_row(const SampledRow& row, std::string_view meaning) {
    warn("header", row,
         "the first row, '" + row_excerpt(row.text) + "', was read as " + std::string(meaning) +
             "; pass <header> or <no_header>"_refs);
  }

  bool try_continuation() {
    if (series_ == nullptr || options_.has_header == true || sample_.begins_with_header ||
        !options_.columns.empty())
      return false;
    trial_ = try_delimiter(
        sample_, sample_.dialect.delimiter != 0 ? sample_.dialect.delimiter : series_->delimiter,
        expected_);
    if (trial_.rows.empty()) return false;
    const SampledRow& row = trial_.rows[count_comments()];
    if (trial_.fields < series_->names.size() || row.filled > series_->names.size()) return false;
    if (options_.has_header == false) return true;
    if (trial_.matches >= 2 || (row.matches > 0 && row.values == 0)) return false;
    if (row.values > 0 || series_->has_header_file) return true;
    if (row.filled == row.fields && trial_.rows.back().values > 0) return false;
    warn_of_first_row(row, "data that continues " + series_->file);
    return true;
  }

  void choose_delimiter() {
    if (sample_.dialect.delimiter != 0) {
      trial_ = try_delimiter(sample_, sample_.dialect.delimiter, expected_);
      return;
    }
    const bool is_tsv = input_.name.find(".tsv") != std::string::npos;
    std::vector<Trial> trials;
    for (const char delimiter : {is_tsv ? '\t' : ',', is_tsv ? ',' : '\t', ';', '|'}) {
      if (trials.empty() || sample_.text.find(delimiter) != std::string_view::npos)
        trials.push_back(try_delimiter(sample_, delimiter, expected_));
    }
    const auto score = [&](const Trial& trial) {
      const bool is_possible = std::ranges::none_of(trials, [&](const Trial& rival) {
        return rival.delimiter != trial.delimiter && is_refuted(trial, rival);
      });
      const bool has_names = trial.matches >= 2 || (trial.matches == 1 && trial.best == 0);
      return std::tuple(is_possible, has_names ? trial.matches : 0,
                        trial.fields == options_.columns.size(), trial.agreeing,
                        trial.delimiter == '\t');
    };
    trial_ = trials.front();
    bool is_tied = false;
    for (const Trial& other : std::span(trials).subspan(1)) {
      if (other.matches > 0 && other.best == 0 && other.rows[0].fields == 1) continue;
      if ((other.agreeing == 0 && other.matches < 2) || score(other) < score(trial_)) continue;
      is_tied = score(other) == score(trial_);
      if (!is_tied || other.fields >= trial_.fields) trial_ = other;
    }
    if (is_tied) {
      warn("delimiter", trial_.rows[0],
           "several delimiters fit, and " + delimiter_name(trial_.delimiter) +
               " was used; give it with <delimiter>"_refs);
    }
  }

  std::size_t count_comments() const {
    if (options_.skip_lines) return 0;
    std::size_t count = 0;
    while (count < trial_.rows.size() && trial_.rows[count].is_comment()) ++count;
    return count < trial_.rows.size() ? count : 0;
  }

  /// Whether the row with the most expected names is the header, although row `first` above it has
  /// the shape of the table. Data can contain such names too.
  bool is_better_header(std::size_t first) const {
    constexpr std::size_t kWideTitlesMax = 10;
    const SampledRow& above = trial_.rows[first];
    if (trial_.best > first + kWideTitlesMax) return false;
    const bool has_only_names = trial_.matches >= 2 && above.matches == 0;
    if (input_.known_columns().empty()) return has_only_names && trial_.rows.back().values > 0;
    return has_only_names ||
           (trial_.matches == trial_.rows[trial_.best].fields && above.matches * 2 <= above.filled);
  }

  /// Whether a row such as `name,,` names only some of the columns, and is no title.
  bool is_partial_header(const SampledRow& row, const SampledRow& next) const {
    if (row.fields != trial_.fields || row.end != next.offset || next.matches > 0 ||
        next.values < trial_.rows.back().values)
      return false;
    const auto first_field = [&](const SampledRow& of) {
      return of.text.substr(0, of.text.find(trial_.delimiter));
    };
    return !is_usual_column_name(first_field(next)) &&
           (is_usual_column_name(first_field(row)) ||
            first_field(row).find_first_not_of("abcdefghijklmnopqrstuvwxyz_") ==
                std::string_view::npos);
  }

  std::string_view text_from(std::size_t index) const {
    return sample_.text.substr(trial_.rows[index].offset);
  }

  /// R's write.table() quotes the name of each row, and has no field for it in the header.
  bool has_row_names(std::size_t header) const {
    const std::vector<SampledRow>& rows = trial_.rows;
    bool has_last_values = false;
    for (std::size_t i = header + 1; i < rows.size(); ++i) {
      if (rows[i].fields != rows[header].fields + 1 || !rows[i].text.starts_with('"')) return false;
      has_last_values = has_last_values || rows[i].filled == rows[i].fields;
    }
    return has_last_values && rows[header].text.starts_with('"') &&
           rows[header].text.ends_with('"');
  }

  /// Whether a row of merged cells names groups of the columns that the next row names.
  bool names_groups(std::size_t index) const {
    const SampledRow& row = trial_.rows[index];
    const SampledRow& next = trial_.rows[index + 1];
    return row.empty_fields * 2 >= row.fields && row.values == 0 && next.empty_fields == 0 &&
           next.values == 0 && trial_.rows[index + 2].values > 1;
  }

  /// Whether the row is a comment such as `# source, target`.
  bool is_commented_header(const SampledRow& row) const {
    return row.is_comment() && row.fields == trial_.fields && row.fields > 1 && row.values == 0 &&
           is_source_name(row.text.substr(0, row.text.find(trial_.delimiter)));
  }

  /// The index of the first row that is neither a title nor a comment.
  std::size_t find_table() const {
    if (options_.skip_lines || (trial_.rows[0].fields > 1 && trial_.best == 0 && has_row_names(0) &&
                                trial_.rows[1].values >= trial_.rows.back().values))
      return 0;
    const std::vector<SampledRow>& rows = trial_.rows;
    std::size_t filled = 0;
    for (const SampledRow& row : rows) {
      if (row.fields == trial_.fields) filled = std::max(filled, row.filled);
    }
    const auto is_title = [&](const SampledRow& row) {
      return row.is_comment() ||
             (row.fields < trial_.fields ? row.filled < filled : row.filled * 2 <= filled);
    };
    std::size_t first = 0;
    while (first < rows.size() && is_title(rows[first])) ++first;
    if (first == rows.size()) return trial_.best;
    if (trial_.matches > 0 && trial_.best <= first) {
      return rows[first].matches == trial_.matches && rows[trial_.best].is_comment() ? first
                                                                                     : trial_.best;
    }
    if (trial_.matches > 0 && is_better_header(first)) return trial_.best;
    // A title can have as many fields as the table; an empty row then sets it apart.
    if (first + 2 < rows.size() && rows[first].matches == 0 &&
        rows[first + 1].offset > rows[first].end && rows[first + 1].values == 0 &&
        rows[first + 2].values > 0 && rows[first + 2].offset == rows[first + 1].end) {
      return first + 1;
    }
    if (first + 2 < rows.size() && names_groups(first)) return first + 1;
    if (first > 0 && is_partial_header(rows[first - 1], rows[first])) return first - 1;
    if (first > 0 && is_commented_header(rows[first - 1]) &&
        !is_source_name(rows[first].text.substr(0, rows[first].text.find(trial_.delimiter))))
      return first - 1;
    if (first == 0 || rows[first].values == 0 ||
        has_numbered_header(text_from(first), layout_.dialect))
      return first;
    // Data follows directly, so the row above it may be a header that is short or a comment.
    const SampledRow& above = rows[first - 1];
    const bool may_be_header =
        above.is_comment() ? above.fields == trial_.fields : above.filled > 1;
    return may_be_header && above.values == 0 ? first - 1 : first;
  }

  bool has_only_planned_names(const SampledRow& row) const {
    std::set<std::string> names;
    for (const std::string& name : input_.planned.typed_columns)
      names.insert(comparable_name(name));
    Splitter splitter(row.text, layout_.dialect);
    SplitRow split;
    std::vector<Cell> cells;
    return splitter.next(split, cells) && std::ranges::all_of(cells, [&](const Cell& cell) {
             return names.contains(comparable_name(cell.text));
           });
  }

  /// Unknown column names are usually an error, but the endpoints of edges may have any names.
  bool may_be_first_edge(const SampledRow& row) const {
    const bool may_be_triple = row.fields == 3 && base::is_blank(trial_.delimiter);
    if ((row.fields != 2 && !may_be_triple) || trial_.rows.back().values > 0) return false;
    if (has_only_planned_names(row)) return false;
    if (is_usual_column_name(row.text.substr(row.text.rfind(trial_.delimiter) + 1))) return false;
    const std::string first = comparable_name(row.text.substr(0, row.text.find(trial_.delimiter)));
    return !base::is_one_of(first, {"name", "key", "source", "start"}) && !is_source_name(first);
  }

  std::optional<std::size_t> find_header() {
    if (options_.has_header == false) return std::nullopt;
    if (sample_.begins_with_header) return 0;
    const std::size_t index = find_table();
    const SampledRow& row = trial_.rows[index];
    if (options_.has_header == true) return index;
    const SampledRow& top = trial_.rows[count_comments()];
    if (input_.planned.csv.has_header == false && top.matches * 2 <= top.filled &&
        (top.values > 0 || trial_.rows.back().values == 0))
      return std::nullopt;
    if (options_.columns.empty()) {
      if (row.matches > 0) {
        // Data can have a value such as ID, for Idaho.
        if (row.values >= row.matches) warn_of_first_row(row, "a header");
        return index;
      }
      if (row.values > 0 && has_numbered_header(text_from(index), layout_.dialect)) {
        warn_of_first_row(row, "a header");
        return index;
      }
      if (row.values > 0 || first_row_recurs(text_from(index), layout_.dialect) ||
          (has_edge_list_name(input_.name) && may_be_first_edge(row))) {
        warn_of_first_row(row, "data");
        return std::nullopt;
      }
      if (may_be_first_edge(row)) warn_of_first_row(row, "a header");
      return index;
    }
    if (row.matches * 2 > row.filled) return index;
    if (row.values > 0) return std::nullopt;
    const bool is_header = row.filled == row.fields && trial_.rows.back().values > 0;
    warn_of_first_row(row, is_header ? "a header" : "data");
    return is_header ? std::optional(index) : std::nullopt;
  }

  Status read_header(const SampledRow& row) {
    if (base::utf8_end(row.text) < row.text.size()) {
      return error_at(row, ErrorCode::parse_error, "the header is not UTF-8")
          .with("remedy", "give the file's encoding with <encoding>"_refs);
    }
    if (row.misquoted != 0) {
      return error_at(row, ErrorCode::parse_error,
                      "the header has a quote that is misplaced or not closed")
          .with("value", row_excerpt(row.text))
          .with(
              "remedy",
              "correct the quotes, pass <quotes no>, or give the delimiter with <delimiter>"_refs);
    }
    layout_.header = row.text;
    Splitter splitter(row.text, layout_.dialect);
    SplitRow split;
    std::vector<Cell> cells;
    splitter.next(split, cells);
    if (row.text.starts_with("# ") && cells[0].text.size() > 2) cells[0].text.remove_prefix(2);
    for (const Cell& cell : cells) layout_.names.emplace_back(cell.text);
    return Unit{};
  }

  /// An extra empty field in only some rows is more likely an unquoted delimiter in a value.
  void find_trailing_delimiters(std::size_t first_data) {
    std::vector<std::string>& names = layout_.names;
    std::size_t filled = 1;
    std::size_t longer = 0;
    std::size_t exact = 0;
    for (std::size_t i = first_data; i < trial_.rows.size(); ++i) {
      const SampledRow& row = trial_.rows[i];
      filled = std::max(filled, row.filled);
      if (row.fields > names.size()) ++longer;
      if (row.fields == names.size()) ++exact;
    }
    layout_.has_trailing_delimiters = longer > 0 && exact == 0;
    while (!layout_.header.empty() && names.size() > filled && names.back().empty()) {
      names.pop_back();
      layout_.has_trailing_delimiters = true;
    }
  }

  const Sample& sample_;
  const Input& input_;
  const CsvOptions& options_;
  const Series* series_;
  load::Warnings& warnings_;
  std::set<std::string> expected_;
  Trial trial_;
  Layout layout_;
};

}  // namespace

Result<Layout> detect_layout(const Sample& sample, const Input& input, const Series* series,
                             load::Warnings& warnings) {
  return LayoutDetector(sample, input, series, warnings).detect();
}

std::string row_excerpt(std::string_view text) { return base::excerpt(text, 60); }

std::string delimiter_name(char delimiter) {
  return delimiter == '\t' ? "a tab" : std::string{'\'', delimiter, '\''};
}

}  // namespace braid::tabular::csv
