// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/planned_layout.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "base/util/line_ends.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::csv {
namespace {

constexpr std::string_view kUsualDelimiters = ",\t;|";

std::string_view first_line_of(std::string_view text) {
  return text.substr(0, base::find_line_end(text));
}

std::size_t next_line_of(std::string_view text, std::size_t offset) {
  const std::size_t end = offset + first_line_of(text.substr(offset)).size();
  return std::min(text.size(), end + (text.substr(end).starts_with("\r\n") ? 2 : 1));
}

/// 0 unless one of the delimiters splits the line into most of the names.
char header_delimiter(std::string_view line, std::string_view delimiters,
                      const std::set<std::string>& names) {
  for (const char delimiter : delimiters) {
    Splitter splitter(line, {.delimiter = delimiter});
    SplitRow row;
    std::vector<Cell> cells;
    if (delimiter == 0 || !splitter.next(row, cells)) continue;
    std::set<std::string> found;
    for (const Cell& cell : cells) {
      if (std::string key = match_key(cell.text); names.contains(key)) found.insert(std::move(key));
    }
    if (found.size() * 2 > names.size()) return delimiter;
  }
  return 0;
}

}  // namespace

std::optional<std::size_t> offset_of_line(const Sample& sample, std::uint64_t line) {
  std::size_t offset = 0;
  for (std::uint64_t at = sample.first_line; at < line && offset < sample.text.size(); ++at)
    offset = next_line_of(sample.text, offset);
  return offset < sample.text.size() ? std::optional(offset) : std::nullopt;
}

std::optional<PlannedHeader> find_planned_header(const Sample& sample, const Input& input) {
  constexpr std::uint64_t kFurtherLinesMax = 100;
  const Reading& planned = input.planned;
  const CsvOptions& options = input.options.csv;
  if (planned.header.empty() || options.has_header == false) return std::nullopt;
  std::set<std::string> names;
  for (const std::string& name : planned.header) names.insert(match_key(name));
  const std::string delimiters = options.delimiter != 0
                                     ? std::string(1, options.delimiter)
                                     : planned.csv.delimiter + std::string(kUsualDelimiters);
  const auto header_at = [&](std::size_t offset) -> std::optional<PlannedHeader> {
    const char found =
        header_delimiter(first_line_of(sample.text.substr(offset)), delimiters, names);
    return found == 0 ? std::nullopt : std::optional(PlannedHeader{offset, found});
  };
  if (options.skip_lines) return header_at(0);
  const std::uint64_t lines = planned.csv.skip_lines.value_or(0);
  if (const auto offset = offset_of_line(sample, lines + 1)) {
    if (const auto header = header_at(*offset)) return header;
  }
  std::size_t offset = 0;
  for (std::uint64_t i = 0; i < lines + kFurtherLinesMax && offset < sample.text.size(); ++i) {
    if (const auto header = header_at(offset)) return header;
    offset = next_line_of(sample.text, offset);
  }
  return std::nullopt;
}

void adopt_dialect(std::string_view text, const Reading& planned, CsvOptions& options) {
  const std::string_view line = first_line_of(text);
  const char delimiter = planned.csv.delimiter;
  if (options.delimiter == 0 && delimiter != 0 &&
      (line.find(delimiter) != std::string_view::npos ||
       (line.find_first_of(kUsualDelimiters) == std::string_view::npos &&
        (text.find(delimiter) != std::string_view::npos || !planned.header.empty()))))
    options.delimiter = delimiter;
  // A file that another program has saved has another delimiter, or quotes its header.
  const bool is_alike =
      (delimiter == 0 || options.delimiter == delimiter) && !line.starts_with('"');
  if (!options.has_quotes.has_value() && (planned.csv.has_quotes == true || is_alike))
    options.has_quotes = planned.csv.has_quotes;
}

void replace_planned_names(const Reading& planned, std::vector<std::string>& names) {
  const std::vector<std::string>& given = planned.csv.columns;
  if (given.size() != planned.header.size()) return;
  std::map<std::string, std::set<std::size_t>> places;
  for (std::size_t at = 0; at < given.size(); ++at)
    places[column_key(planned.header[at])].insert(at);
  for (std::size_t column = 0; column < names.size() && !given.empty(); ++column) {
    // A name may be empty or repeated, so the same place comes first.
    std::set<std::size_t>& unused = places[column_key(names[column].empty() ? "#" : names[column])];
    if (unused.empty()) continue;
    auto at = unused.lower_bound(column % given.size());
    if (at == unused.end()) at = unused.begin();
    names[column] = given[*at];
    unused.erase(at);
  }
}

load::Warning skipped_lines_warning(const Sample& sample, std::uint64_t lines,
                                    const std::string& file) {
  return {"title_rows",
          "skipped the lines above the table of the earlier files, beginning with '" +
              row_excerpt(first_line_of(sample.text)) + "'; pass <skip_lines "_refs +
              std::to_string(lines) + "> to accept this"_refs,
          file, sample.first_line};
}

bool begins_with_names(const Sample& sample, const Input& input) {
  const char given = input.options.csv.delimiter;
  const std::string delimiters = given != 0
                                     ? std::string(1, given)
                                     : input.planned.csv.delimiter + std::string(kUsualDelimiters);
  return std::ranges::any_of(
      std::array{input.planned.csv.columns, input.known_columns()}, [&](const auto& columns) {
        std::set<std::string> names;
        for (const std::string& name : columns) names.insert(match_key(name));
        return header_delimiter(first_line_of(sample.text), delimiters, names) != 0;
      });
}

void note_layout(const Layout& layout, bool is_edge_list, Findings& found) {
  found.is_csv = true;
  found.header = layout.written_names;
  if (is_edge_list || layout.names.empty()) return;
  if (layout.names.size() > 1) found.csv.delimiter = layout.dialect.delimiter;
  if (layout.is_continuation) return;
  found.csv.has_header = !layout.header.empty();
  if (!layout.header.empty())
    found.csv.skip_lines = static_cast<std::uint32_t>(layout.header_lines);
  if (layout.dialect.quoting == Quoting::kNone) found.csv.has_quotes = false;
}

}  // namespace braid::tabular::csv
