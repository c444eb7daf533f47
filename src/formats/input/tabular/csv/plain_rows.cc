// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/plain_rows.h"

#include <algorithm>
#include <utility>

#include "base/util/line_ends.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/csv/layout.h"
#include "formats/input/tabular/csv/quoting.h"
#include "formats/input/tabular/encoding.h"

namespace braid::tabular::csv {

PlainRows::PlainRows(std::string name, load::ByteSource bytes, std::optional<char> delimiter,
                     Charge charge)
    : name_(std::move(name)),
      in_(std::move(bytes)),
      delimiter_(delimiter),
      charge_(std::move(charge)) {}

Error PlainRows::fault(std::string message, std::string remedy) const {
  return Error(ErrorCode::parse_error, std::move(message))
      .with("file", name_)
      .with("line", line())
      .with("value", row_excerpt(row_.text))
      .with("remedy", std::move(remedy));
}

Status PlainRows::skip_preamble() {
  BRAID_TRY(in_.fill(16));
  while (in_.text().starts_with(base::kByteOrderMark)) in_.drop(base::kByteOrderMark.size());
  const std::string_view first = in_.text().substr(0, base::find_line_end(in_.text()));
  if (first.size() == 5 && first.starts_with("sep=") && first.find_first_of(",;\t|") == 4) {
    delimiter_ = delimiter_.value_or(first.back());
    in_.drop(first.size());
  }
  delimiter_ = delimiter_.value_or(',');
  return Unit{};
}

Status PlainRows::read_chunk() {
  constexpr std::size_t kWantedBytes = std::size_t{64} << 10U;
  for (std::size_t size = 2 * kWantedBytes; size <= load::kRecordBytesMax; size *= 2) {
    BRAID_TRY(charge_(4 * (rest_.size() + std::max(size, in_.text().size()))));
    BRAID_TRY(in_.fill(size));
    const std::size_t from = std::max(kWantedBytes, in_.text().size() / 2);
    if (const auto end = find_row_end(in_.text(), from, {*delimiter_}, in_.ended())) {
      chunk_ = std::string(rest_) + in_.take(*end);
      rest_ = chunk_;
      resume_at(0);
      return Unit{};
    }
  }
  return Error(ErrorCode::resource_limit, "a row is too large, or has a quote that is not closed")
      .with("file", name_)
      .with("limit", load::kRecordBytesMax);
}

void PlainRows::resume_at(std::size_t offset) {
  chunk_line_ += base::count_line_ends(rest_.substr(0, offset));
  rest_.remove_prefix(offset);
  splitter_.emplace(rest_, Dialect{*delimiter_}, /*keeps_spaces=*/true);
}

bool PlainRows::fits(const SplitRow& row, const std::vector<Cell>& cells) const {
  if (row.misquoted != 0) return false;
  if (width_ != 0) return row.filled <= width_ && row.fields >= width_;
  return std::ranges::none_of(cells, [](const Cell& cell) {
    return cell.kind == Cell::Kind::kText && cell.text.ends_with('"');
  });
}

bool PlainRows::try_backslash_dialect() {
  Splitter splitter(rest_.substr(row_.offset), {*delimiter_, Quoting::kBackslash},
                    /*keeps_spaces=*/true);
  SplitRow again;
  std::vector<Cell> cells;
  splitter.next(again, cells);
  if (!again.has_backslash_escapes || !fits(again, cells)) return !again.is_unclosed;
  resumed_ = row_.offset + splitter.offset();
  const std::uint64_t lines = row_.lines;
  requoted_splitter_
      .emplace(again.text, Dialect{*delimiter_, Quoting::kBackslash}, /*keeps_spaces=*/true)
      .next(row_, cells_);
  row_.lines = lines;
  return true;
}

// Neo4j also reads \" as a quote. Here it does so only in a row that is otherwise malformed.
void PlainRows::accept_backslash_quotes() {
  requoted_ = row_.text;
  for (std::size_t at = 0; (at = requoted_.find("\\\"", at)) != std::string::npos; at += 2)
    requoted_[at] = '"';
  SplitRow again;
  std::vector<Cell> cells;
  if (!requoted_splitter_.emplace(requoted_, Dialect{*delimiter_}, /*keeps_spaces=*/true)
           .next(again, cells) ||
      again.misquoted != 0 || again.text.size() != requoted_.size())
    return;
  again.lines = row_.lines;
  again.offset = row_.offset;
  row_ = again;
  cells_ = std::move(cells);
}

bool PlainRows::may_hide_rows(std::size_t width) {
  if (!row_.spans_lines || has_long_texts_) return false;
  if (width == 0) {
    const std::string_view first = row_.text.substr(0, base::find_line_end(row_.text));
    width = static_cast<std::size_t>(std::ranges::count(first, *delimiter_)) + 1;
  }
  if (!csv::may_hide_rows(row_, cells_, *delimiter_, width)) return false;
  has_long_texts_ = detect_quote_use(chunk_, true, {*delimiter_}, width).has_long_texts;
  return !has_long_texts_;
}

Result<bool> PlainRows::next(std::size_t width) {
  width_ = width;
  if (!splitter_) BRAID_TRY(skip_preamble());
  if (const auto offset = std::exchange(resumed_, std::nullopt)) resume_at(*offset);
  for (;;) {
    const bool is_last = in_.ended() && in_.text().empty();
    if (!splitter_ || !splitter_->next(row_, cells_)) {
      if (is_last) return false;
      resume_at(rest_.size());
    } else {
      const bool is_doubtful = row_.misquoted != 0 || row_.text.find("\\\"") != std::string::npos;
      if (row_.misquoted != 0 || row_.has_backslash_escapes) accept_backslash_quotes();
      constexpr std::size_t kGuessedBytesMax = std::size_t{1} << 20U;
      if (!is_doubtful || fits(row_, cells_) || try_backslash_dialect() || is_last ||
          rest_.size() - row_.offset > kGuessedBytesMax)
        break;
      resume_at(row_.offset);
    }
    BRAID_TRY(read_chunk());
  }
  if (row_.misquoted != 0) {
    return fault(
        "field " + std::to_string(row_.misquoted) + " has a quote that is misplaced or not closed",
        R"(check FIELDTERMINATOR; enclose the field in quotes, and write each quote in it as "")");
  }
  if (row_.fields > kColumnsMax)
    return fault("the row has more than " + std::to_string(kColumnsMax) + " fields",
                 "check FIELDTERMINATOR");
  return true;
}

}  // namespace braid::tabular::csv
