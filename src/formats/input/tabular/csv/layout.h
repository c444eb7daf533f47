// SPDX-License-Identifier: Apache-2.0
// Detects the delimiter, the title rows and the header from the beginning of a CSV file.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/csv/series.h"
#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular::csv {

/// Whole lines from the beginning of a file.
struct Sample {
  std::string_view text;
  std::uint64_t first_line = 1;
  bool is_whole = false;
  /// Its delimiter is 0 unless it is known.
  Dialect dialect = {.delimiter = 0};
  /// The first row is known to be the header.
  bool begins_with_header = false;
};

struct Layout {
  Dialect dialect;
  /// One for each column; they are empty strings if nothing names the columns.
  std::vector<std::string> names;
  /// The header row of this file or of its series.
  std::string header;
  /// The names in that row, which an option may have replaced, and the lines above it.
  std::vector<std::string> written_names;
  std::uint64_t header_lines = 0;
  /// The offset of the data in the sample.
  std::size_t data_offset = 0;
  /// Rows may have empty fields after the last column.
  bool has_trailing_delimiters = false;
  bool is_continuation = false;
};

/// `series` is the one that the file's name continues, or null.
Result<Layout> detect_layout(const Sample& sample, const Input& input, const Series* series,
                             load::Warnings& warnings);

/// The beginning of a row, for a message.
std::string row_excerpt(std::string_view text);
std::string delimiter_name(char delimiter);

}  // namespace braid::tabular::csv
