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
  while (in_.text().starts_with(kUtf8Bom)) in_.drop(kUtf8Bom.size());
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
  chunk_line_ += base::count_line_ends(chunk_);
  for (std::size_t size = 2 * kWantedBytes; size <= load::kRecordBytesMax; size *= 2) {
    BRAID_TRY(charge_(4 * std::max(size, in_.text().size())));
    BRAID_TRY(in_.fill(size));
    const std::size_t from = std::max(kWantedBytes, in_.text().size() / 2);
    if (const auto end = find_row_end(in_.text(), from, {*delimiter_}, in_.ended())) {
      chunk_ = in_.take(*end);
      splitter_.emplace(chunk_, Dialect{*delimiter_}, /*keeps_spaces=*/true);
      return Unit{};
    }
  }
  return Error(ErrorCode::resource_limit, "a row is too large, or has a quote that is not closed")
      .with("file", name_)
      .with("limit", load::kRecordBytesMax);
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
  row_ = again;
  cells_ = std::move(cells);
}

bool PlainRows::may_hide_rows(std::size_t width) const {
  if (!row_.spans_lines) return false;
  if (width == 0) {
    const std::string_view first = row_.text.substr(0, base::find_line_end(row_.text));
    width = static_cast<std::size_t>(std::ranges::count(first, *delimiter_)) + 1;
  }
  return csv::may_hide_rows(row_, cells_, *delimiter_, width);
}

Result<bool> PlainRows::next() {
  if (!splitter_) BRAID_TRY(skip_preamble());
  while (!splitter_ || !splitter_->next(row_, cells_)) {
    if (in_.ended() && in_.text().empty()) return false;
    BRAID_TRY(read_chunk());
  }
  if (base::utf8_end(row_.text) != row_.text.size())
    return fault("the row is not UTF-8", "save the whole file as UTF-8");
  if (row_.misquoted != 0 || row_.has_backslash_escapes) accept_backslash_quotes();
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
