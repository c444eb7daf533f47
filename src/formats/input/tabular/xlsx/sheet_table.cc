// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/xlsx/sheet_table.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/warnings.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/value_rows.h"
#include "formats/input/tabular/written_amount.h"
#include "formats/input/tabular/xlsx/sheet_body.h"
#include "formats/input/tabular/xlsx/sheet_column.h"
#include "formats/input/tabular/xlsx/sheet_header.h"

namespace braid::tabular::xlsx {
namespace {

constexpr std::size_t kSampleRows = 100;

struct SheetShape {
  SheetHeader header;
  BodyRows rows;
  std::vector<CellRange> merged;
  /// By the column of the sheet, for those with a name or a value.
  std::map<std::uint32_t, SheetColumn> tallies;
};

void tally_row(const SheetRow& row, const ValueOptions& options, SheetShape& shape) {
  for (const SheetCell& cell : row.cells) {
    SheetColumn& column = shape.tallies[cell.column];
    if (cell.has_value()) column.add(cell, row.number, options);
  }
}

/// What the first pass has found below the sample. It has tallied those rows.
enum class SheetRest : std::uint8_t { kNone, kOnlyData, kMixed };

/// Finds and tallies the rows of data. Only a rest that is mixed is read again.
Status survey_body(const SheetInput& in, std::span<const SheetRow> sample, SheetRest rest,
                   SheetShape& shape) {
  BodyScan scan(in, sample, shape.header,
                [&](const SheetRow& row) { tally_row(row, in.input.options.values, shape); });
  if (rest == SheetRest::kMixed) {
    shape.tallies.clear();
    BRAID_ASSIGN(auto xml, in.package.read(in.sheet.part));
    SheetReader reader(std::move(xml), in.book, in.input);
    for (SheetRow row;;) {
      BRAID_ASSIGN(const bool has_row, reader.next(row));
      if (!has_row) break;
      BRAID_TRY(scan.add(row));
    }
  } else {
    for (const SheetRow& row : sample) BRAID_TRY(scan.add(row));
  }
  BRAID_ASSIGN(shape.rows, scan.finish(rest != SheetRest::kOnlyData));
  return Unit{};
}

Result<SheetShape> survey_sheet(const SheetInput& in) {
  const InputOptions& options = in.input.options;
  BRAID_ASSIGN(auto xml, in.package.read(in.sheet.part));
  SheetReader reader(std::move(xml), in.book, in.input);
  SheetShape shape;
  SheetRow last;
  bool is_mixed = options.after_gap == RowChoice::kSkip;
  std::vector<SheetRow> sample;
  std::uint64_t sample_bytes = 0;
  CsvOptions layout = options.csv;
  const Reading& planned = in.input.planned;
  const bool seeks_header = !layout.skip_lines && !planned.header.empty();
  const std::size_t sample_rows =
      kSampleRows + (seeks_header ? planned.csv.skip_lines.value_or(0) : 0);
  for (SheetRow row;;) {
    BRAID_ASSIGN(const bool has_row, reader.next(row));
    if (!has_row) break;
    if (row.number <= options.csv.skip_lines.value_or(0)) continue;
    if (sample.size() < sample_rows && sample_bytes <= in.input.memory_bytes / 4) {
      sample_bytes += row.size_bytes;
      sample.push_back(row);
    } else {
      const std::uint32_t previous = std::max(last.number, sample.back().number);
      is_mixed = is_mixed || row.number > previous + 1 || may_repeat_header(row, sample);
      tally_row(row, options.values, shape);
      std::swap(last, row);
    }
  }
  if (seeks_header) layout.skip_lines = rows_above_header(sample, planned);
  std::erase_if(sample,
                [&](const SheetRow& row) { return row.number <= layout.skip_lines.value_or(0); });
  if (sample.empty()) {
    return Error(ErrorCode::bad_request, "<skip_lines> skips all rows of the sheet"_refs)
        .with("remedy", "skip fewer rows, or choose another sheet with <table>"_refs);
  }
  shape.merged = reader.merged();
  BRAID_ASSIGN(shape.header, find_sheet_header(sample, shape.merged, layout, in.warnings));
  SheetRest rest = SheetRest::kNone;
  if (last.number != 0)
    rest = is_mixed || may_hold_totals(last, sample) ? SheetRest::kMixed : SheetRest::kOnlyData;
  BRAID_TRY(survey_body(in, sample, rest, shape));
  for (const auto& [column, name] : shape.header.names) shape.tallies.try_emplace(column);
  return shape;
}

/// The columns to which an option or the plan gives a type, so that their text is no cause for
/// doubt.
class StatedTypes {
 public:
  explicit StatedTypes(const Input& input) {
    for (const auto* const renames : {&input.options.rename, &input.planned.rename}) {
      for (const auto& [name, target] : *renames) {
        if (!parse_header_field(target).declared.empty()) keys_.insert(match_key(name));
      }
    }
  }

  bool has(const std::string& name, std::size_t index) const {
    return keys_.contains(match_key(name)) || keys_.contains(std::to_string(index + 1));
  }

 private:
  std::set<std::string> keys_;
};

/// The second pass, over the rows below the header.
class DataRows {
 public:
  DataRows(const SheetInput& in, std::unique_ptr<XmlReader> xml, const SheetShape& shape,
           const Columns& columns)
      : in_(in), stated_(in.input), reader_(std::move(xml), in.book, in.input), rows_(shape.rows) {
    const UnusedColumns unused(in.input.options);
    for (const auto& [column, tally] : shape.tallies) {
      const std::string& name = columns[slots_.size()].name;
      slots_.push_back({column, name, unused.contains(name)});
    }
    for (const CellRange& range : shape.merged) merged_[{range.top, range.left}] = range.bottom;
  }

  Result<bool> next(ValueRow& out) {
    SheetRow row;
    while (!rows_.contains(row.number)) {
      BRAID_ASSIGN(const bool has_row, reader_.next(row));
      if (!has_row || row.number > rows_.last) return false;
    }
    check_row(row);
    out.line = row.number;
    out.values.resize(slots_.size());
    auto cell = row.cells.begin();
    for (std::size_t i = 0; i < slots_.size(); ++i) {
      Slot& slot = slots_[i];
      if (cell != row.cells.end() && cell->column == slot.column) {
        hold(std::move(*cell++), row.number, slot);
      } else if (row.number > slot.last_row) {
        slot.cell = {};
      } else if (const auto* const text = slot.cell.value.as<std::string>()) {
        row.size_bytes += text->size();
        BRAID_TRY(check_held_bytes(row.size_bytes, in_.input, "merged cells"));
      }
      if (slot.is_unused) continue;
      if (slot.cell.flaw != SheetCell::Flaw::kNone) report_flaw(slot, row.number, out);
      if (!slot.cell.unit.empty() && slot.cell.unit != kPercentUnit)
        BRAID_TRY(check_currency(i, row.number));
      if (slot.cell.has_value() || out.fault) out.values[i] = slot.cell.value;
    }
    return true;
  }

 private:
  struct Slot {
    std::uint32_t column = 0;
    std::string name;
    bool is_unused = false;
    /// The latest cell, and the last row that it covers.
    SheetCell cell = {};
    std::uint32_t last_row = 0;
    /// The currency of the first cell that has one.
    std::string_view currency = {};
  };

  /// The stored numbers would lack the formats that tell their currencies apart.
  Status check_currency(std::size_t index, std::uint32_t row) {
    Slot& slot = slots_[index];
    if (slot.currency.empty()) slot.currency = slot.cell.unit;
    if (slot.currency == slot.cell.unit || stated_.has(slot.name, index)) return Unit{};
    return Error(ErrorCode::type_error, fmt::format("the column has amounts in {} and in {}",
                                                    slot.currency, slot.cell.unit))
        .with("file", in_.source_name)
        .with("line", row)
        .with("field", slot.name)
        .with("remedy", "convert them to one currency, or store the bare numbers with " +
                            retype_hint(slot.name, slot.name, "double"));
  }

  void warn(base::WarningCode kind, std::uint32_t row, const std::string& column,
            std::string message) {
    in_.warnings.add({kind, std::move(message), in_.source_name, row, column});
  }

  void check_row(const SheetRow& row) {
    if (row.is_hidden)
      warn("hidden_rows", row.number, "", "hidden and filtered rows were loaded like the others");
    const bool has_sum =
        (row.sums > 0 && row.formulas > previous_formulas_) ||
        base::is_one_of(shown_text(row.cells.front()),
                        {"total", "total:", "totals", "subtotal", "grand total", "sum"});
    if (previous_row_ != 0 && has_sum && in_.input.options.total_row != RowChoice::kKeep) {
      warn("total_row", row.number, "",
           "a row with a sum was loaded as data; if it holds totals, delete it from the sheet");
    }
    previous_row_ = row.number;
    previous_formulas_ = row.formulas;
  }

  void hold(SheetCell cell, std::uint32_t row, Slot& slot) {
    const auto range = merged_.find({row, slot.column});
    slot.cell = std::move(cell);
    slot.last_row = range == merged_.end() ? row : range->second;
    if (range == merged_.end() || slot.is_unused) return;
    warn("merged_cells", row, slot.name,
         "the value of the merged cell " + cell_address(row, slot.column) +
             " was loaded in each of its rows, and only in its first column");
  }

  void report_flaw(const Slot& slot, std::uint32_t row, ValueRow& out) {
    using Flaw = SheetCell::Flaw;
    const std::string cell = "cell " + cell_address(row, slot.column);
    const std::string text = excerpt_of(shown_text(slot.cell));
    const std::string recalculate = "recalculate the workbook in a spreadsheet program and save it";
    const Flaw flaw = slot.cell.flaw;
    if (flaw == Flaw::kError) {
      if (std::ranges::count(in_.input.options.values.null_values, text) > 0) return;
      warn("error_cells", row, slot.name,
           fmt::format("{0} in {1} was read as null; pass <null '{0}'> to accept this"_refs, text,
                       cell));
    } else if (flaw == Flaw::kRounded) {
      warn("float_precision", row, slot.name,
           fmt::format("a spreadsheet keeps 15 digits, so {} in {} may have been rounded; enter "
                       "long codes as text",
                       text, cell));
    } else if (flaw == Flaw::kPlaceholder) {
      warn("formula_results", row, slot.name,
           "the formula in " + cell + " has the saved result 0, which some libraries write for " +
               "every formula; " + recalculate +
               ", or leave the column out with <skip_column>"_refs);
    } else if (!out.fault) {
      const bool is_formula = flaw == Flaw::kUncomputed;
      out.fault =
          Error(ErrorCode::parse_error,
                is_formula ? "the formula in " + cell + " has no saved result"
                           : cell + " is not a valid value of its type or date format")
              .with("file", in_.source_name)
              .with("line", row)
              .with("field", slot.name)
              .with("value", text)
              .with("remedy", (is_formula ? recalculate : "correct the cell or its format") +
                                  ", or leave the column out with <skip_column>"_refs);
    }
  }

  SheetInput in_;
  StatedTypes stated_;
  SheetReader reader_;
  BodyRows rows_;
  std::vector<Slot> slots_;
  /// The last row of each merged cell, by its first row and column.
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint32_t> merged_;
  std::uint32_t previous_row_ = 0;
  std::uint32_t previous_formulas_ = 0;
};

}  // namespace

Result<std::unique_ptr<TableSource>> open_sheet(const SheetInput& in) {
  const InputOptions& options = in.input.options;
  BRAID_ASSIGN(SheetShape shape, survey_sheet(in));
  const std::vector<std::string>& given = options.csv.columns;
  if (!given.empty() && given.size() != shape.tallies.size()) {
    return Error(ErrorCode::bad_request,
                 fmt::format("<columns> has {} names, but the sheet has {} columns"_refs,
                             given.size(), shape.tallies.size()))
        .with("remedy", "give one name for each column that is not empty");
  }
  const StatedTypes stated(in.input);
  const UnusedColumns unused(options);
  Columns columns;
  for (auto& [column, tally] : shape.tallies) {
    const std::string& name = given.empty() ? shape.header.names[column] : given[columns.size()];
    if (unused.contains(name)) tally = {};
    columns.push_back(
        tally.column(name, stated.has(name, columns.size()), options.values, in.warnings));
  }
  const auto read_rows = [&]() -> Result<NextSheetRow> {
    BRAID_ASSIGN(auto xml, in.package.read(in.sheet.part));
    return NextSheetRow([rows = std::make_shared<DataRows>(in, std::move(xml), shape, columns)](
                            ValueRow& row) { return rows->next(row); });
  };
  if (std::ranges::any_of(columns, &Column::has_sheet_text)) {
    BRAID_ASSIGN(const NextSheetRow first, read_rows());
    BRAID_TRY(detect_text_spelling(first, in, columns));
  }
  BRAID_ASSIGN(NextSheetRow rows, read_rows());
  return source_of_rows(in.input, std::move(columns), std::move(rows));
}

}  // namespace braid::tabular::xlsx
