// SPDX-License-Identifier: Apache-2.0
// Reads the rows to erase from a table (docs/user/administration/erasure.md#many-rows).
// Threads: any.
#pragma once

#include <string>
#include <vector>

#include "braid/graph.h"

namespace braid::engine {

/// An Arrow, Parquet, CSV or JSON table. With an empty `type`, each row names its own. Checks every
/// key; errors have `file` and `line`. Needs the action `admin`.
Result<std::vector<RowName>> read_row_list(const Graph& graph, LoadSource source,
                                           const std::string& type, bool is_edge);

}  // namespace braid::engine
