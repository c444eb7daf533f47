// SPDX-License-Identifier: Apache-2.0
// A series is one table in several files, of which only one needs a header.
// Layer: tabular.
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

/// Whether the names differ only in a number or in the words "header" and "part", or follow each
/// other as the files of split(1) do.
bool continues_series(std::string_view previous, std::string_view file);

}  // namespace braid::tabular::csv
