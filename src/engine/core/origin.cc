// SPDX-License-Identifier: Apache-2.0
#include "engine/core/origin.h"

#include "engine/core/graph_core.h"
#include "engine/core/handles.h"

namespace braid::engine {

table::LineageStep committed_step(const table::Image& image, const manifest::Root& root) {
  // A transaction stages its rows on a private fork, whose number is no position of the log.
  const auto lineage = image.lineage();
  const bool is_staged = lineage.size() > 1 && lineage.front().branch.value > root.position.value;
  return lineage[is_staged ? 1 : 0];
}

Result<StatementOrigin> origin_of(GraphCore& core, const CallerPointer& caller,
                                  const table::Image& image, bool is_in_sequencer) {
  // The statement then runs again on its caller's thread.
  if (is_in_sequencer) return Error(ErrorCode::busy, "the sequencer cannot use a graph handle");
  BRAID_ASSIGN(const auto root, core.root());
  const manifest::Branch* const branch = root->branch(committed_step(image, *root).branch);
  if (branch == nullptr) return Error(ErrorCode::not_found, "the statement's branch was deleted");
  return StatementOrigin{Handles::graph(core.shared_from_this(), caller), core.graph(),
                         branch->name};
}

}  // namespace braid::engine
