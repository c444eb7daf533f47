// SPDX-License-Identifier: Apache-2.0
#include "braid/erase.h"

#include <utility>

#include "engine/admin/erase/eraser.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "txn/commit/clone_state.h"

namespace braid {
namespace {

Status refuse_in_clone(engine::GraphCore& core) {
  BRAID_ASSIGN(const auto root, core.root());
  if (root->branches.role() == manifest::Role::kPlain) return Unit{};
  return commit::refusal_of_clone(*root, "erase, because its origin would keep the data");
}

}  // namespace

Result<EraseReport> erase(Graph& graph, const EraseOptions& options) {
  const engine::Permit permit(graph);
  return permit.run({engine::need::action({.action = Action::kReclaim, .method = "erase"}),
                     engine::need::action({Action::kAdmin})},
                    [&](engine::GraphCore& core) -> Result<EraseReport> {
                      BRAID_TRY(refuse_in_clone(core));
                      return engine::Eraser::erase_from(core, *permit.options(options));
                    });
}

Result<std::vector<ErasureInfo>> list_erasures(const Graph& graph) {
  const auto list = [](engine::GraphCore& core) -> Result<std::vector<ErasureInfo>> {
    BRAID_ASSIGN(const auto root, core.root());
    std::vector<ErasureInfo> erasures;
    const auto add = [&](const log::Record& record) -> Status {
      if (record.type != state::number_of(state::RecordType::erasure)) return Unit{};
      BRAID_ASSIGN(commit::Erasure one, commit::erasure_of(record));
      erasures.push_back({record.position,
                          record.time_ms,
                          core.names().find(one.principal).value_or(one.principal),
                          std::move(one.purpose),
                          {one.nodes, one.edges, one.erased_principal.empty() ? 0U : 1U}});
      return Unit{};
    };
    BRAID_TRY(core.log().read(core.log().first(), root->position, add));
    return erasures;
  };
  return engine::Permit(graph).run({engine::need::action({Action::kAdmin})}, list);
}

}  // namespace braid
