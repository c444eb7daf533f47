// SPDX-License-Identifier: Apache-2.0
// Opens a JSON input as Braid's own records, as a table of flat objects or of APOC's export, or as
// the nodes and edges of a node-link file.
// Layer: input.
// Threads: as TableSource.
#pragma once

#include <memory>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// The first object decides. Braid's own records are returned unchanged. Requires: the bytes are
/// not UTF-16 or UTF-32. Node-link files are recognised only with `warnings`.
Result<OpenedInput> open_json(Input input, load::Warnings* warnings = nullptr);
/// Whether open_json() would return records.
Result<bool> begins_with_record(Input input);

/// Braid's own records as a table with APOC's columns, for schema inference.
std::unique_ptr<TableSource> records_as_table(Input input);

}  // namespace braid::tabular
