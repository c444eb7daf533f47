// SPDX-License-Identifier: Apache-2.0
// The syntax of CSV: where rows and fields end (docs/inputs/csv.md).
//
// A quote opens a quoted field only at the start of a field, and only if its closing quote is at
// the end of a field. One stray quote therefore does not affect the following rows; quoting.h
// deals with a pair of them.
// Layer: input.
// Threads: one at a time for a splitter.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular::csv {

inline constexpr std::size_t kColumnsMax = 16'384;

enum class Quoting : std::uint8_t {
  kDoubled,    ///< RFC 4180; a field that it cannot read may have backslash escapes
  kBackslash,  ///< in quotes, a backslash escapes a quote or a backslash
  kNone,
};

struct Dialect {
  char delimiter = ',';
  Quoting quoting = Quoting::kDoubled;
  /// Any run of spaces and tabs is one delimiter. `delimiter` is then a space.
  bool splits_at_blanks = false;
};

/// The offset after the first row that ends at or after `from`; nothing if more text is needed.
/// It examines only quotes. `text` begins with a row, and `is_whole` says that nothing follows it.
/// It sets `has_odd_quotes` if a row may be misquoted, span lines or have backslash escapes.
std::optional<std::size_t> find_row_end(std::string_view text, std::size_t from, Dialect dialect,
                                        bool is_whole, bool* has_odd_quotes = nullptr);

struct SplitRow {
  /// Without the line end.
  std::string_view text;
  /// The bytes and the lines before the row.
  std::size_t offset = 0;
  std::uint64_t lines = 0;
  std::size_t fields = 0;
  /// `fields` without the null fields at the end.
  std::size_t filled = 0;
  /// The first field, from 1, with a misplaced quote; 0 if there is none.
  std::size_t misquoted = 0;
  /// No quote up to the end of the text closes that field.
  bool is_unclosed = false;
  bool spans_lines = false;
  bool has_backslash_escapes = false;
  /// Of a row that spans lines: its first line ends otherwise than the rows of the text do.
  bool has_other_line_ends = false;
};

class Splitter {
 public:
  Splitter(std::string_view text, Dialect dialect, bool keeps_spaces = false)
      : text_(text), dialect_(dialect), keeps_spaces_(keeps_spaces) {}

  /// Reads the next row that is not empty. `cells` gets up to kColumnsMax cells, which are valid
  /// until the next call.
  bool next(SplitRow& row, std::vector<Cell>& cells);
  std::size_t offset() const { return at_; }

 private:
  void read_row(SplitRow& row, std::vector<Cell>& cells);
  bool read_quoted(SplitRow& row, std::string_view& field);
  std::string_view read_unquoted();
  /// Passes the delimiter after a field, or returns false at the end of the row.
  bool skip_delimiter();
  std::string_view unescape(std::string_view field, bool has_backslashes);

  std::string_view text_;
  Dialect dialect_;
  bool keeps_spaces_;
  std::size_t at_ = 0;
  std::uint64_t lines_ = 0;
  std::string unescaped_;
};

}  // namespace braid::tabular::csv
