// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/total_row.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/env/real.h"

namespace braid::tabular::csv {
namespace {

std::vector<std::string_view>& fill_texts(const std::vector<Cell>& cells,
                                          std::vector<std::string_view>& texts) {
  texts.resize(cells.size());
  std::ranges::transform(cells, texts.begin(), &Cell::text);
  return texts;
}

}  // namespace

std::string_view TotalRow::last_line(std::string_view text) const {
  const std::string fillers = std::string("\r\n \t\x1A") + layout_.dialect.delimiter;
  for (;;) {
    const std::size_t last = text.find_last_not_of(fillers);
    if (last == std::string_view::npos) return {};
    const std::size_t begin = text.find_last_of("\r\n", last) + 1;
    const std::string_view line = text.substr(begin, text.find_first_of("\r\n", last) - begin);
    if (!line.starts_with("# ")) return line;
    text = text.substr(0, begin);
  }
}

bool TotalRow::ends_like_totals(std::string_view text) const {
  Splitter splitter(last_line(text), layout_.dialect);
  SplitRow row;
  std::vector<Cell> cells;
  std::vector<std::string_view> texts;
  return splitter.next(row, cells) && may_be_total_row(fill_texts(cells, texts));
}

bool TotalRow::is_possible() const {
  constexpr std::uint64_t kTailBytes = std::uint64_t{16} << 10U;
  if (input_.options.total_row == RowChoice::kKeep || layout_.names.size() < 2) return false;
  if (input_.path.empty()) return true;
  env::FileSystem& files = env::real_env().files;
  const auto info = files.stat(input_.path);
  if (!info || info->is_special || info->size_bytes <= kTailBytes) return true;
  const auto file = files.open(input_.path, env::OpenMode::kRead);
  std::string tail(kTailBytes, '\0');
  if (!file || !(*file)->read_at(info->size_bytes - kTailBytes, tail.data(), tail.size()))
    return true;
  const std::string_view line = last_line(tail);
  return line.empty() || line.data() == tail.data() || ends_like_totals(tail);
}

Result<std::size_t> TotalRow::extend_last_chunk(Lookahead& in, std::size_t size) const {
  for (std::size_t ahead = 64; last_line(in.text().substr(size)).empty(); ahead *= 4) {
    if (in.ended()) return in.text().size();
    if (size + ahead > input_.record_bytes_max) break;
    BRAID_TRY(in.fill(size + ahead));
  }
  return size;
}

void TotalRow::examine(std::string& chunk, std::uint64_t line, bool is_last) {
  if (is_last && !ends_like_totals(chunk)) return;
  const char* const last = is_last ? last_line(chunk).data() : nullptr;
  const std::size_t width = layout_.names.size();
  Splitter splitter(chunk, layout_.dialect);
  std::vector<Cell> cells;
  std::vector<std::string_view> texts;
  for (SplitRow row; splitter.next(row, cells);) {
    const bool is_total = row.text.data() == last;
    // A total may lack the empty fields at its end.
    if (row.filled > width || (row.fields < width && !is_total) || row.text == layout_.header)
      continue;
    if (!is_total) {
      totals_.add(fill_texts(cells, texts));
      continue;
    }
    SplitRow below;
    std::vector<Cell> ignored;
    for (Splitter rest(std::string_view(chunk).substr(splitter.offset()), layout_.dialect);
         rest.next(below, ignored);) {
      if (below.fields >= width) return;  // it begins like a comment, but it is a row
    }
    load::Warning note{.kind = {}, .message = {}, .file = input_.name, .line = line + row.lines};
    if (totals_.skips(fill_texts(cells, texts), input_.options.total_row, note))
      chunk.resize(row.offset);
    if (!note.kind.empty()) warnings_.add(std::move(note));
    return;
  }
}

}  // namespace braid::tabular::csv
