// SPDX-License-Identifier: Apache-2.0
// Reads the Python dictionary that NetworkX writes after the endpoints: `a b {'weight': 1}`.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular::csv {

struct EdgeAttribute {
  std::string name;
  /// kNull, kString or kJson.
  Cell::Kind kind = Cell::Kind::kJson;
  std::string text;
};

/// Returns false unless the line is two fields and a dictionary of literals with distinct keys.
bool read_edge_attributes(std::string_view line, char delimiter, std::vector<EdgeAttribute>& out);

}  // namespace braid::tabular::csv
