// SPDX-License-Identifier: Apache-2.0
#include "braid/fence.h"

#include <utility>

#include "base/util/ascii.h"
#include "base/value/fields.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/state/key_reader.h"
#include "txn/commit/fences.h"
#include "txn/write/write_operation.h"
#include "txn/write/writer.h"

namespace braid {
namespace {

Fence public_fence(const manifest::StoredFence& stored) {
  return {stored.epoch, base::leading_number<decltype(Fence::token)>(stored.token)};
}

Status add_scope_fence(const state::StateView& view, std::string_view key,
                       std::vector<FenceInfo>& fences) {
  state::KeyReader reader(key);
  reader.family(state::KeyFamily::scope_head);
  FenceTarget target{.domain = reader.id(), .scope = reader.id()};
  BRAID_TRY(reader.finish("a scope head key"));
  if (commit::has_branch_scopes(target.domain)) return Unit{};
  BRAID_ASSIGN(const auto head, commit::scope_head(view, target.domain, target.scope));
  if (head.fence.epoch != 0) fences.push_back({std::move(target), public_fence(head.fence)});
  return Unit{};
}

Result<std::vector<FenceInfo>> read_fences(engine::GraphCore& core) {
  BRAID_ASSIGN(const auto root, core.root());
  const state::StateView view = root->view();
  std::vector<FenceInfo> fences;
  for (const manifest::Branch* const branch : root->branches.list()) {
    if (manifest::is_hidden(branch->name) || manifest::is_of_refresh(branch->name)) continue;
    BRAID_ASSIGN(const commit::FenceClear found, commit::fences_of(*branch, view));
    if (found.fence.epoch != 0) fences.push_back({{branch->name}, public_fence(found.fence)});
  }
  const std::string prefix(1, static_cast<char>(state::KeyFamily::scope_head));
  std::vector<std::string> keys;
  BRAID_TRY(view.scan(prefix, prefix, [&](std::string_view key, std::string_view /*value*/) {
    keys.emplace_back(key);
    return true;
  }));
  for (const std::string& key : keys) BRAID_TRY(add_scope_fence(view, key, fences));
  return fences;
}

Result<std::vector<ClearedFence>> read_cleared_fences(engine::GraphCore& core) {
  BRAID_ASSIGN(const auto root, core.root());
  std::vector<std::string> entries;
  const commit::DomainView view(root->view(), commit::kFenceDomain, root->position);
  BRAID_TRY(
      view.scan(commit::kFenceLogScope, {}, [&](std::string_view /*key*/, std::string_view value) {
        entries.emplace_back(value);
        return true;
      }));
  std::vector<ClearedFence> cleared;
  for (const std::string& entry : entries) {
    base::ByteReader reader(entry);
    const Value::Object effect = columnar::read_fields(reader);
    BRAID_TRY(reader.finish("a cleared fence"));
    BRAID_ASSIGN(const commit::FenceClear one, commit::decode_fence_clear(effect));
    FenceTarget target{one.branch};
    if (one.branch.empty()) target = {{}, one.scopes.front().domain, one.scopes.front().name};
    cleared.push_back({{std::move(target), public_fence(one.fence)},
                       core.names().find(one.principal).value_or(one.principal),
                       one.purpose,
                       one.time_ms,
                       one.position});
  }
  return cleared;
}

Result<FenceReceipt> commit_fence_clear(engine::GraphCore& core, const FenceTarget& target,
                                        WriteOptions options) {
  if (target.branch.empty() == target.domain.empty() ||
      target.domain.empty() != target.scope.empty())
    return Error(ErrorCode::bad_request, "name either a branch, or a domain and a scope");
  if (options.fence || options.if_commit || options.if_version)
    return Error(ErrorCode::bad_request, "clearing a fence takes no fence and no precondition");
  options.branch = target.branch;
  BRAID_ASSIGN(const write::Gateway gateway, core.enter(write::Method::clear_fence, options));
  options.branch = manifest::kMainBranch;  // as for every transaction without a mutation
  const DomainRequest request{
      std::string(commit::kFenceDomain), "clear", std::string(commit::kFenceLogScope),
      columnar::make_fields(
          {{"branch", target.branch}, {"domain", target.domain}, {"scope", target.scope}})};
  BRAID_ASSIGN(Receipt receipt, write::commit_operations(gateway, {&request, 1}, options));
  BRAID_ASSIGN(const auto clear, commit::decode_fence_clear(receipt.results.front().values));
  return FenceReceipt{public_fence(clear.fence), std::move(receipt)};
}

}  // namespace

Result<std::vector<FenceInfo>> list_fences(const Graph& graph) {
  return engine::Permit(graph).run({engine::need::action({Action::kAdmin})}, read_fences);
}

Result<FenceReceipt> clear_fence(Graph& graph, const FenceTarget& target,
                                 const WriteOptions& options) {
  const engine::Permit permit(graph);
  return permit.run({engine::need::action({.action = Action::kAdmin, .method = "clear_fence"})},
                    [&](engine::GraphCore& core) {
                      return commit_fence_clear(core, target, *permit.options(options));
                    });
}

Result<std::vector<ClearedFence>> cleared_fences(const Graph& graph) {
  return engine::Permit(graph).run({engine::need::action({Action::kAdmin})}, read_cleared_fences);
}

}  // namespace braid
