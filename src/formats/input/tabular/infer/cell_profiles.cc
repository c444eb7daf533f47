// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/cell_profiles.h"

#include <algorithm>
#include <string>

#include "base/util/ascii.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/written_number.h"
#include "formats/input/written_time.h"

namespace braid::tabular::infer {
namespace {

/// True also for a missing value. Text such as 12-10-31 is more often a code.
bool may_be_written_time(const Cell& cell) {
  if (cell.kind == Cell::Kind::kValue) return false;
  const std::string_view text = base::trim_blanks(cell.text);
  if (text.empty() || is_missing_word(text)) return true;
  if (text.find_first_of("-/. ") == std::string_view::npos) return false;
  const auto time = load::split_time(text);
  return time && (!time->has_short_year || time->local_separator == '/') &&
         std::min(time->day, time->month) <= 12 && std::max(time->day, time->month) <= 31;
}

}  // namespace

void profile_cell(const Cell& cell, const HeaderField& field, const Column& read,
                  std::uint64_t line, ColumnSurvey& column) {
  column.profile.add(cell, field, read, line);
  if (column.has_only_written_times && !may_be_written_time(cell))
    column.has_only_written_times = false;
  if (column.guessed == nullptr || !column.misfit.empty() ||
      !needs_wider_type(cell, field, read, column.guessed->type))
    return;
  std::string buffer;
  column.misfit = '"' + excerpt_of(cell_text(cell, buffer)) + '"';
}

Status profile_rows(Chunk& chunk, const TableHeader& header, bool is_edge,
                    std::span<ColumnSurvey* const> columns) {
  const Columns& read = chunk.columns();
  for (Row row;;) {
    BRAID_ASSIGN(const bool has_row, chunk.next(row));
    if (!has_row) return Unit{};
    if (row.fault || header.skips(row)) continue;
    for (std::size_t i = 0; i < header.fields.size(); ++i) {
      const Cell& cell = row.cells[i];
      const HeaderField& field = header.fields[i];
      if (cell.kind != Cell::Kind::kAbsent && field.holds_property(is_edge) && !header.lacks(cell))
        profile_cell(cell, field, read[i], row.line, *columns[i]);
    }
  }
}

}  // namespace braid::tabular::infer
