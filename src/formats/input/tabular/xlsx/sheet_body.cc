// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/xlsx/sheet_body.h"

#include <algorithm>
#include <utility>

#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular::xlsx {
namespace {

std::vector<std::string> shown_texts(const SheetRow& row) {
  std::vector<std::string> texts(row.cells.size());
  std::ranges::transform(row.cells, texts.begin(), shown_text);
  return texts;
}

bool lacks_result(const SheetCell& cell) {
  return cell.flaw == SheetCell::Flaw::kUncomputed || cell.flaw == SheetCell::Flaw::kPlaceholder;
}

/// The first column of the table. A title may begin further left.
std::uint32_t first_column_of(std::span<const SheetRow> sample) {
  return sample[sample.size() / 2].cells.front().column;
}

/// Calls `use` with the values of a row, from the first column of the table.
template <class Use>
auto with_cell_texts(const SheetRow& row, std::uint32_t first_column, const Use& use) {
  const std::vector<std::string> shown = shown_texts(row);
  std::vector<std::string_view> texts(2);
  for (std::size_t i = 0; i < shown.size(); ++i) {
    const SheetCell& cell = row.cells[i];
    if (cell.column < first_column || !cell.has_value() || lacks_result(cell)) continue;
    texts.resize(std::max<std::size_t>(texts.size(), cell.column - first_column + 1));
    texts[cell.column - first_column] = shown[i];
  }
  return use(CellTexts(texts));
}

}  // namespace

bool may_repeat_header(const SheetRow& row, std::span<const SheetRow> sample) {
  constexpr std::size_t kTopRows = 24;
  return std::ranges::any_of(sample.first(std::min(sample.size(), kTopRows)), [&](const auto& top) {
    return std::ranges::equal(row.cells, top.cells, {}, &SheetCell::value, &SheetCell::value);
  });
}

bool may_hold_totals(const SheetRow& row, std::span<const SheetRow> sample) {
  return with_cell_texts(row, first_column_of(sample), may_be_total_row);
}

BodyScan::BodyScan(const SheetInput& in, std::span<const SheetRow> sample,
                   const SheetHeader& header, Visit visit)
    : in_(in), visit_(std::move(visit)), first_column_(first_column_of(sample)) {
  rows_.first = header.last_row + 1;
  if (header.names.size() < 2 || in.input.options.csv.has_header.has_value()) return;
  for (const SheetRow& row : sample) {
    if (row.number < rows_.first && row.cells.size() > 1) header_rows_.push_back(shown_texts(row));
  }
}

Status BodyScan::add(const SheetRow& row) {
  if (!rows_.contains(row.number)) return Unit{};
  const bool is_below_gap = previous_row_ != 0 && row.number > previous_row_ + 1;
  const RowChoice choice = in_.input.options.after_gap;
  if (is_below_gap && choice == RowChoice::kSkip) {
    rows_.last = previous_row_;
    return Unit{};
  }
  if (held_) previous_row_ = row.number;
  if (std::ranges::count(header_rows_, shown_texts(row)) > 0) {
    rows_.repeated_headers.insert(row.number);
    in_.warnings.add(
        {"repeated_header",
         "skipped the rows that repeat the header; pass <header> to load them as data"_refs,
         in_.source_name, row.number});
    return Unit{};
  }
  BRAID_TRY(release());
  held_ = row;
  previous_row_ = row.number;
  is_held_below_gap_ = is_below_gap && choice == RowChoice::kDetect;
  return Unit{};
}

Status BodyScan::release() {
  if (!held_) return Unit{};
  if (is_held_below_gap_) {
    return Error(ErrorCode::bad_request,
                 "the sheet has rows below an empty row, which may be notes or another table")
        .with("file", in_.source_name)
        .with("line", held_->number)
        .with("value", excerpt_of(shown_text(held_->cells.front())))
        .with("remedy",
              "pass <after_gap skip> to end the table at the empty row, or <after_gap keep> to "
              "load all rows"_refs);
  }
  with_cell_texts(*held_, first_column_, [this](CellTexts texts) { totals_.add(texts); });
  visit_(*held_);
  return Unit{};
}

Result<BodyRows> BodyScan::finish(bool is_whole) {
  if (held_ && is_whole) {
    load::Warning note{.kind = {}, .message = {}, .file = in_.source_name, .line = held_->number};
    const bool has_open_sums = held_->sums > 0 && std::ranges::any_of(held_->cells, lacks_result);
    const bool is_skipped = with_cell_texts(*held_, first_column_, [&](CellTexts texts) {
      return totals_.skips(texts, in_.input.options.total_row, note, has_open_sums);
    });
    if (!note.kind.empty()) in_.warnings.add(std::move(note));
    if (is_skipped) {
      rows_.last = held_->number - 1;
      return rows_;
    }
  }
  BRAID_TRY(release());
  return rows_;
}

}  // namespace braid::tabular::xlsx
