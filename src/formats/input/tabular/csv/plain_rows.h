// SPDX-License-Identifier: Apache-2.0
// The rows of a CSV file as they are written, for LOAD CSV. The statement gives the layout, so
// unlike csv_source.h this detects no delimiter, header, title or comment.
// Layer: input. Threads: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/lookahead.h"

namespace braid::tabular::csv {

class PlainRows {
 public:
  /// Gets the size of the buffers before each read. Its error ends the reading.
  using Charge = std::function<Status(std::uint64_t bytes)>;

  /// `bytes` are UTF-8. Without a delimiter, it is that of a first line `sep=;`, or else a comma.
  PlainRows(std::string name, load::ByteSource bytes, std::optional<char> delimiter, Charge charge);
  PlainRows(const PlainRows&) = delete;
  PlainRows& operator=(const PlainRows&) = delete;
  ~PlainRows() = default;

  /// Skips the rows whose fields are all empty. Errors: `parse_error` {file, line}.
  /// `width`: the fields of the header, or 0.
  Result<bool> next(std::size_t width);
  /// These describe the last row, until the next call.
  const std::vector<Cell>& cells() const { return cells_; }
  const SplitRow& row() const { return row_; }
  std::uint64_t line() const { return chunk_line_ + row_.lines; }
  /// Whether two stray quotes may have joined rows of `width` fields; 0 if that is not known.
  bool may_hide_rows(std::size_t width);
  /// A `parse_error` at the last row.
  Error fault(std::string message, std::string remedy) const;

 private:
  Status skip_preamble();
  /// Keeps what is not yet split.
  Status read_chunk();
  /// Splits again from this offset in `rest_`.
  void resume_at(std::size_t offset);
  bool fits(const SplitRow& row, const std::vector<Cell>& cells) const;
  /// Returns false if the row may continue in the next chunk.
  bool try_backslash_dialect();
  void accept_backslash_quotes();

  const std::string name_;
  Lookahead in_;
  std::optional<char> delimiter_;
  const Charge charge_;
  std::string chunk_;
  /// The end of the chunk that the splitter reads, and its first line.
  std::string_view rest_;
  std::uint64_t chunk_line_ = 1;
  /// Where the next row starts, if the splitter has misread the last one.
  std::optional<std::size_t> resumed_;
  std::size_t width_ = 0;
  /// As in QuoteUse.
  bool has_long_texts_ = false;
  std::optional<Splitter> splitter_;
  std::string requoted_;
  std::optional<Splitter> requoted_splitter_;
  SplitRow row_;
  std::vector<Cell> cells_;
};

}  // namespace braid::tabular::csv
