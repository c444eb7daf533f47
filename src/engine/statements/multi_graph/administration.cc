// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/multi_graph/administration.h"

#include <algorithm>
#include <utility>

#include "engine/core/access/permit.h"
#include "engine/statements/multi_graph/resolver.h"
#include "engine/statements/multi_graph/slot.h"
#include "txn/commit/hold.h"

namespace braid::engine {

bool may_need_multi_graph_recovery(const Graph& graph) {
  const auto core = Permit(graph).core({});
  return core && (*core)->slot<MultiGraphSlot>().needs_recovery && (*core)->writer();
}

}  // namespace braid::engine

namespace braid::multi_graph {
namespace {

using FoundInfo = Result<std::optional<TransactionInfo>>;

engine::Need admin_write() {
  return engine::need::action({.action = Action::kAdmin, .method = "apply"});
}

FoundInfo read_unfinished(engine::GraphCore& core) {
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_ASSIGN(const auto open, find_entry(engine::multi_graph_view(*root), kOpenKey));
  BRAID_ASSIGN(const auto hold, commit::find_hold(root->view(), root->position));
  if (!open || !hold) return std::optional<TransactionInfo>();
  const manifest::Branch* const branch = root->branch(hold->branch);
  TransactionInfo info{open->id, std::string(open->state_name()), open->is_applied(),
                       branch == nullptr ? "" : branch->name, hold->prepared_ms};
  for (const Entry::Member& member : open->members)
    info.members.push_back({member.name, member.graph_id});
  return std::optional(std::move(info));
}

/// Adds the writable members of the transaction.
Status add_members(const TransactionInfo& info, const std::vector<Graph>& others,
                   std::vector<engine::GraphCore*>& cores) {
  for (const Graph& other : others) {
    const engine::Permit permit(other);
    BRAID_ASSIGN(engine::GraphCore* const core, permit.core({}));
    const bool is_member = std::ranges::count(info.members, core->graph().to_string(),
                                              &TransactionInfo::Member::graph_id) > 0;
    if (!is_member || !core->writer() || std::ranges::count(cores, core) > 0) continue;
    BRAID_TRY(permit.check(admin_write()));
    cores.push_back(core);
  }
  return Unit{};
}

}  // namespace

FoundInfo unfinished(const Graph& graph) {
  return engine::Permit(graph).run({engine::need::action({Action::kAdmin})}, read_unfinished);
}

FoundInfo recover(Graph& graph, const std::vector<Graph>& others, Recovery how) {
  return engine::Permit(graph).run({admin_write()}, [&](engine::GraphCore& core) -> FoundInfo {
    BRAID_ASSIGN(auto info, read_unfinished(core));
    std::vector<engine::GraphCore*> cores{&core};
    if (info) BRAID_TRY(add_members(*info, others, cores));
    engine::Resolver resolver;
    BRAID_TRY(resolver.claim(std::move(cores), Options().wait_ms));
    BRAID_ASSIGN(info, read_unfinished(core));  // it may have been running
    BRAID_ASSIGN(const auto ended,
                 resolver.recover(resolver.site(core), how == Recovery::kRollBack));
    if (!ended || !info) return std::optional<TransactionInfo>();
    info->state = ended->state_name();
    info->is_applied = ended->is_applied();
    return info;
  });
}

FoundInfo settle(Graph& graph, std::string_view transaction, std::string_view actor) {
  const engine::Permit permit(graph);
  if (permit.caller() != nullptr && !permit.caller()->actor.empty()) actor = permit.caller()->actor;
  return permit.run({admin_write()}, [&](engine::GraphCore& core) -> FoundInfo {
    engine::Site site(core);
    BRAID_TRY(site.wait_for_turn(Options().wait_ms));
    BRAID_ASSIGN(auto open, site.open_entry(transaction));
    BRAID_ASSIGN(auto info, read_unfinished(core));
    if (!open || !info) return std::optional<TransactionInfo>();
    const bool is_undecided = open->self == 0 && open->state == State::kPreparing;
    open->state = is_undecided ? State::kRolledBack : State::kSettled;
    BRAID_TRY(site.step("release", *open, {}, actor));
    if (open->self == 0) BRAID_TRY(site.remove_key(open->id));
    info->state = open->state_name();
    return info;
  });
}

}  // namespace braid::multi_graph
