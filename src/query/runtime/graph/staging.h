// SPDX-License-Identifier: Apache-2.0
// Turns the changes and reads of a finished statement into a validated change set.
// Layer: runtime. Threads: one.
#pragma once

#include "base/env/crew.h"
#include "query/runtime/graph/graph_view.h"
#include "query/runtime/graph/use_recorder.h"

namespace braid::runtime {

/// `builder` is of the view's image. Errors: `key_conflict` for a created row whose key exists, and
/// those of table::MutationBuilder. The crew reads the rows that a large statement updates.
Result<table::BuiltChanges> stage_changes(GraphView& graph, UseRecorder* recorder,
                                          table::MutationBuilder builder, const env::Crew& crew);

}  // namespace braid::runtime
