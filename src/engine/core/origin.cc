// SPDX-License-Identifier: Apache-2.0
#include "engine/core/origin.h"

#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "txn/history/successors.h"

namespace braid::engine {

table::LineageStep committed_step(const table::Image& image, const manifest::Root& root) {
  // A transaction stages its rows on a private fork, whose number is no position of the log.
  const auto lineage = image.lineage();
  const bool is_staged = lineage.size() > 1 && lineage.front().branch.value > root.position.value;
  return lineage[is_staged ? 1 : 0];
}

Result<std::optional<std::string>> successor_in(GraphCore& core, const table::Image& image,
                                                TableId table, std::uint64_t alias) {
  const auto root = core.store().roots.get();
  const history::AncestryIndex index(core.store(), *root, image.view());
  history::Lineage lineage;
  for (const table::LineageStep& step : image.lineage()) {
    if (step.branch.value < table::kPrivateFork) lineage.push_back({step.branch, step.up_to});
  }
  const manifest::Branch* const branch =
      lineage.empty() ? nullptr : root->branch(lineage.front().branch);
  if (branch == nullptr) return std::optional<std::string>();
  const auto exists = [&](const std::string& id) -> Result<bool> {
    BRAID_ASSIGN(const auto found, image.whole().find(table, id));
    return found.has_value();
  };
  const history::Reach reach(index, *branch);
  return history::Successors(reach, std::move(lineage)).find(table, alias, exists);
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
