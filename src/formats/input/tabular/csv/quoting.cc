// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/quoting.h"

#include <algorithm>

namespace braid::tabular::csv {
namespace {

/// `before` and `after` count the other fields of the row.
bool resembles_rows(std::string_view text, std::size_t before, std::size_t after, char delimiter,
                    std::size_t width) {
  const std::size_t first = text.find_first_of("\r\n");
  if (first == std::string_view::npos) return false;
  const std::size_t last = text.find_last_of("\r\n");
  const auto fields = [delimiter](std::string_view line) {
    return static_cast<std::size_t>(std::ranges::count(line, delimiter)) + 1;
  };
  if (before + fields(text.substr(0, first)) == width && fields(text.substr(last)) + after == width)
    return true;
  // One of the two rows with a quote may be ragged.
  Splitter inner(text.substr(first, last - first), {delimiter, Quoting::kNone});
  std::vector<Cell> cells;
  std::size_t rows = 0;
  for (SplitRow row; inner.next(row, cells); ++rows) {
    if (row.fields != width) return false;
  }
  return rows > 0;
}

/// Counts rows, as one dialect splits them.
struct QuoteTrial {
  std::size_t rows = 0;
  std::size_t faulty = 0;
  std::size_t hiding = 0;
  std::size_t escaped = 0;
  std::size_t quoted = 0;
  std::size_t long_texts = 0;
  std::uint64_t first_odd_line = 0;

  std::size_t odd() const { return faulty + hiding + escaped; }
};

QuoteTrial try_quoting(std::string_view rows, bool is_whole, Dialect dialect, std::size_t width) {
  QuoteTrial trial;
  Splitter splitter(rows, dialect);
  std::vector<Cell> cells;
  for (SplitRow row; splitter.next(row, cells) && (is_whole || !row.is_unclosed); ++trial.rows) {
    if (trial.odd() == 0) trial.first_odd_line = row.lines;
    if (may_hide_rows(row, cells, dialect.delimiter, width)) {
      ++trial.hiding;
    } else if (row.misquoted != 0 || row.fields < width || row.filled > width) {
      ++trial.faulty;
    } else if (std::ranges::count(cells, Cell::Kind::kQuoted, &Cell::kind) > 0) {
      ++trial.quoted;
      if (row.spans_lines) ++trial.long_texts;
      if (row.has_backslash_escapes) ++trial.escaped;
    }
  }
  return trial;
}

}  // namespace

bool may_hide_rows(const SplitRow& row, const std::vector<Cell>& cells, char delimiter,
                   std::size_t width) {
  // Excel and Python end rows with CRLF, and the lines of a value with LF.
  if (row.has_other_line_ends) return false;
  for (std::size_t i = 0; row.spans_lines && i < cells.size(); ++i) {
    if (resembles_rows(cells[i].text, i, cells.size() - 1 - i, delimiter, width)) return true;
  }
  return false;
}

QuoteUse detect_quote_use(std::string_view rows, bool is_whole, Dialect dialect,
                          std::size_t width) {
  if (dialect.quoting == Quoting::kNone || rows.find('"') == std::string_view::npos)
    return {.quoting = dialect.quoting};
  const QuoteTrial usual = try_quoting(rows, is_whole, dialect, width);
  QuoteUse use{.lines = usual.first_odd_line,
               .has_quoted_fields = usual.quoted > 0,
               .has_long_texts = usual.long_texts > usual.hiding};
  if (usual.odd() == 0) return use;
  const auto faults_with = [&](Quoting quoting) {
    dialect.quoting = quoting;
    const QuoteTrial trial = try_quoting(rows, is_whole, dialect, width);
    return trial.faulty + trial.hiding;
  };
  const std::size_t faults = usual.faulty + usual.hiding;
  if (rows.find("\\\"") != std::string_view::npos &&
      faults_with(Quoting::kBackslash) < faults + (usual.escaped > 0 ? 1 : 0)) {
    use.quoting = Quoting::kBackslash;
  } else if (dialect.delimiter == '\t' && usual.long_texts == 0 && usual.quoted * 2 < usual.rows &&
             faults_with(Quoting::kNone) < faults) {
    use.quoting = Quoting::kNone;
  }
  return use;
}

}  // namespace braid::tabular::csv
