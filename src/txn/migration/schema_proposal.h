// SPDX-License-Identifier: Apache-2.0
// Graph::propose_schema(). Names stay as they are, so that the same Cypher keeps working.
// Threads: any.
#pragma once

#include <string>

#include "txn/history/store.h"

namespace braid::merge {

/// Comments at the top name what the schema cannot hold.
Result<std::string> propose_schema(const history::Store& store, const table::Image& image);

}  // namespace braid::merge
