// SPDX-License-Identifier: Apache-2.0
// A series is one table in several files, of which only one needs a header.
// Layer: input.
// Threads: values and pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace braid::tabular::csv {

struct Series {
  /// The name of its latest file.
  std::string file;
  /// InputOptions::type.
  std::string type;
  char delimiter = ',';
  std::vector<std::string> names;
  std::string header;
  /// The header was alone in its file.
  bool has_header_file = false;
};

/// The latest series that `file` may continue, or null. Their names differ only in numbers and in
/// words such as "header" and "part", or follow each other as the files of split(1) do.
Series* find_series(std::vector<Series>& all, std::string_view file, std::string_view type);

/// Whether `file` is named like the first file of the series that `part` belongs to.
bool may_have_header_of(std::string_view file, std::string_view part);

}  // namespace braid::tabular::csv
