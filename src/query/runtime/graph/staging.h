// SPDX-License-Identifier: Apache-2.0
// Turns the changes and reads of a finished statement into a validated change set.
// Layer: runtime. Threads: one.
#pragma once

#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

/// `builder` is of the view's image. Errors: `key_conflict` for a created row whose key exists, and
/// those of table::MutationBuilder.
Result<table::BuiltChanges> stage_changes(GraphView& graph, table::MutationBuilder builder);

}  // namespace braid::runtime
