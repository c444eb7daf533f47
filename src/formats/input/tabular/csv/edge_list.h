// SPDX-License-Identifier: Apache-2.0
// Recognises edge lists as SNAP, KONECT and NetworkX write them (docs/inputs/csv.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/open_input.h"
#include "formats/input/tabular/python_literal.h"

namespace braid::tabular::csv {

struct EdgeList {
  Dialect dialect = {};
  /// The size of the comments above the table.
  std::size_t comment_bytes = 0;
  /// Set if the last comment names the columns: the offset of the names.
  std::optional<std::size_t> header_offset = {};
  /// The names that the format gives to the columns. The file then has no header.
  std::vector<std::string> names = {};
  /// KONECT's first line, such as "% bip unweighted".
  std::string format_line = {};
  /// The columns after the endpoints are the keys of a Python dictionary.
  bool has_attributes = false;
};

/// Whether the file is named like `x.edges`, `x.cites` or KONECT's `out.x`.
bool has_edge_list_name(std::string_view path);
/// Whether a header is likely to give this name to the sources of edges.
bool is_source_name(std::string_view name);
/// Whether the line begins with `#` or `%`, other than as in `#tag`.
bool is_edge_list_comment(std::string_view line);

/// Reads a line of NetworkX, such as `a b {'weight': 1}`. Returns false unless it is two fields and
/// a dictionary of at most 1,024 distinct keys.
bool read_edge_attributes(std::string_view line, char delimiter, std::vector<PythonMember>& out);

/// `text` is the beginning of the input. Returns nothing for ordinary CSV, whatever its rows mean.
std::optional<EdgeList> find_edge_list(std::string_view text, const Input& input);

}  // namespace braid::tabular::csv
