// SPDX-License-Identifier: Apache-2.0
// Opens GraphML, GEXF, GML and Matrix Market as the tables "nodes" and "edges"
// (docs/inputs/graph-files.md).
// Layer: input.
// Threads: as TableSet.
#pragma once

#include <memory>
#include <string_view>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// The format that the first few KiB of a file show, or kDetect.
InputFormat graph_format_of(std::string_view head);

/// Reads `input.bytes` once, to the end. Requires: they have been converted to UTF-8.
Result<std::unique_ptr<TableSet>> open_graph_file(Input input, InputFormat format,
                                                  load::Warnings& warnings);

}  // namespace braid::tabular
