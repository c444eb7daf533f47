// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/xlsx/sheet_header.h"

#include <algorithm>
#include <set>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::xlsx {
namespace {

using SheetRows = std::span<const SheetRow>;

constexpr std::size_t kTitleRowsMax = 20;
constexpr std::size_t kHeaderRowsMax = 4;
constexpr std::size_t kColumnNameBytesMax = 4'096;

bool is_label(const SheetCell& cell) {
  return cell.has_value() && cell.value.is<std::string>() &&
         cell.value.tag() == Value::Tag::kNone && !base::is_digits(shown_text(cell));
}

bool has_only_labels(const SheetRow& row) { return std::ranges::all_of(row.cells, is_label); }

const SheetCell* cell_at(const SheetRow& row, std::uint32_t column) {
  const auto found = std::ranges::lower_bound(row.cells, column, {}, &SheetCell::column);
  return found != row.cells.end() && found->column == column ? &*found : nullptr;
}

/// Whether a row has a label above a number, a date or a boolean of the next row.
bool labels_values(const SheetRow& row, const SheetRow& next) {
  return std::ranges::any_of(next.cells, [&](const SheetCell& below) {
    const SheetCell* const above = cell_at(row, below.column);
    return above != nullptr && is_label(*above) && !is_label(below);
  });
}

std::size_t count_titles(SheetRows rows, std::span<const CellRange> merged) {
  std::vector<std::size_t> widths;
  for (const SheetRow& row : rows) widths.push_back(row.cells.size());
  std::ranges::sort(widths);
  const std::size_t width = widths[widths.size() * 3 / 4];  // a few rows may have notes beside them
  for (std::size_t i = 0; i + 1 < rows.size() && i <= kTitleRowsMax; ++i) {
    const SheetRow& row = rows[i];
    const SheetRow& next = rows[i + 1];
    const bool is_wide = row.cells.size() * 2 > width;
    if (next.number > row.number + 1) {
      const bool precedes_header =
          has_only_labels(next) && (next.cells.size() > row.cells.size() ||
                                    (i + 2 < rows.size() && labels_values(next, rows[i + 2])));
      if (is_wide && !precedes_header) return i;
      continue;
    }
    if (is_wide) return i;
    if (next.cells.size() * 2 <= width) continue;
    // A header may name few columns. pandas, for one, leaves the cell above its index empty.
    const bool reaches_down = std::ranges::any_of(merged, [&](const CellRange& range) {
      return range.top == row.number && range.bottom > range.top;
    });
    const bool lacks_first =
        row.cells.size() + 1 == width && row.cells.front().column > next.cells.front().column;
    const bool precedes_data =
        !has_only_labels(next) && (i + 2 == rows.size() || !labels_values(next, rows[i + 2]));
    if (reaches_down || lacks_first || precedes_data) return i;
  }
  return 0;
}

bool recurs_below(SheetRows rows) {
  std::set<std::string> unseen;
  for (const SheetCell& cell : rows[0].cells) unseen.insert(shown_text(cell));
  const std::size_t count = unseen.size();
  for (const SheetRow& row : rows.subspan(1)) {
    for (const SheetCell& cell : row.cells) unseen.erase(shown_text(cell));
  }
  return unseen.size() * 2 <= count;
}

bool begins_with_header(SheetRows rows, const CsvOptions& options, load::Warnings& warnings) {
  if (options.has_header) return *options.has_header;
  const SheetRow& row = rows[0];
  const bool differs = rows.size() > 1 && labels_values(row, rows[1]);
  const bool is_named = options.columns.empty() ||
                        match_key(options.columns[0]) == match_key(shown_text(row.cells[0]));
  const bool is_header = differs || (is_named && has_only_labels(row));
  if (is_named && has_only_labels(row) && rows.size() > 1 && (differs || !recurs_below(rows)))
    return true;
  warnings.add(
      {.kind = "header",
       .message = fmt::format(
           "the row that begins with '{}' was read as {}; pass <header> or <no_header>"_refs,
           excerpt_of(shown_text(row.cells[0])), is_header ? "a header" : "data"),
       .line = row.number});
  return is_header;
}

/// A header has several rows if merged cells span them, or span names in the next row.
std::size_t count_header_rows(SheetRows rows, std::span<const CellRange> merged) {
  std::size_t count = 1;
  for (; count < std::min(rows.size(), kHeaderRowsMax); ++count) {
    const SheetRow& row = rows[count];
    const bool has_labels = has_only_labels(row);
    const auto continues = [&](const CellRange& range) {
      if (range.top < rows[0].number || range.top >= row.number) return false;
      return range.bottom >= row.number ||
             (range.bottom + 1 == row.number && range.left < range.right && has_labels &&
              cell_at(row, range.left) != nullptr && cell_at(row, range.right) != nullptr);
    };
    if (std::ranges::none_of(merged, continues)) break;
  }
  return count;
}

/// `spanning` has the merged cells whose text names all their columns.
Status add_names(const SheetRow& row, std::span<const CellRange> spanning, SheetHeader& header) {
  std::map<std::uint32_t, std::uint32_t> ends;
  for (const CellRange& range : spanning) {
    if (range.top == row.number) ends[range.left] = range.right;
  }
  std::uint32_t column = 0;
  for (const SheetCell& cell : row.cells) {
    const std::string text = shown_text(cell);
    if (!cell.has_value() || text.size() > kColumnNameBytesMax) {
      return Error(ErrorCode::parse_error, "cell " + cell_address(row.number, cell.column) +
                                               " of the header has no usable name")
          .with("line", row.number)
          .with("value", excerpt_of(text))
          .with("remedy", "write a name in it, or pass <skip_lines> or <no_header>"_refs);
    }
    const std::uint32_t last = std::max(cell.column, ends[cell.column]);
    for (column = std::max(column, cell.column); column <= last && !text.empty(); ++column) {
      std::string& name = header.names[column];
      name.append(name.empty() ? "" : " ").append(text);
    }
  }
  header.last_row = row.number;
  return Unit{};
}

}  // namespace

Result<SheetHeader> find_sheet_header(SheetRows rows, std::span<const CellRange> merged,
                                      const CsvOptions& options, load::Warnings& warnings) {
  const bool may_have_titles = !options.skip_lines && options.has_header.value_or(true);
  const std::size_t titles = may_have_titles ? count_titles(rows, merged) : 0;
  SheetHeader header{.names = {}, .last_row = rows[titles].number - 1};
  if (titles > 0) {
    warnings.add({.kind = "title_rows",
                  .message = fmt::format("skipped {} title {} above the table, beginning with "
                                         "'{}'; pass <skip_lines {}> to accept this"_refs,
                                         titles, titles == 1 ? "row" : "rows",
                                         excerpt_of(shown_text(rows[0].cells[0])), header.last_row),
                  .line = rows[0].number});
  }
  rows = rows.subspan(titles);
  if (!begins_with_header(rows, options, warnings)) return header;
  const std::size_t count = count_header_rows(rows, merged);
  for (std::size_t i = 0; i < count; ++i)
    BRAID_TRY(add_names(rows[i], i + 1 < count ? merged : merged.first(0), header));
  if (count > 1) {
    warnings.add({.kind = "header_rows",
                  .message = fmt::format("merged cells make rows {} to {} one header; otherwise "
                                         "pass <skip_lines>, <no_header> and <columns>"_refs,
                                         rows[0].number, header.last_row),
                  .line = rows[0].number});
  }
  return header;
}

std::optional<std::uint32_t> rows_above_header(SheetRows rows, const Reading& planned) {
  std::set<std::string> names;
  for (const std::string& name : planned.header) names.insert(match_key(name));
  std::optional<std::uint32_t> first;
  for (const SheetRow& row : rows) {
    std::set<std::string> missing = names;
    for (const SheetCell& cell : row.cells) missing.erase(match_key(shown_text(cell)));
    if (missing.size() * 2 >= names.size()) continue;
    if (!first || planned.csv.skip_lines == row.number - 1) first = row.number - 1;
  }
  return first ? first : planned.csv.skip_lines;
}

std::string shown_text(const SheetCell& cell) {
  std::string buffer;
  const Cell value{.kind = Cell::Kind::kValue, .value = cell.value};
  return std::string(base::trim_blanks(cell_text(value, buffer)));
}

}  // namespace braid::tabular::xlsx
