// SPDX-License-Identifier: Apache-2.0
#include "txn/write/first_fence.h"

#include <charconv>
#include <set>
#include <string>
#include <utility>

#include "braid/caller.h"
#include "txn/commit/fences.h"
#include "txn/write/callers_function.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

/// Without a domain, `name` is a branch.
ActionRequest fenced_request(Method method, std::string_view domain, std::string_view name) {
  constexpr std::string_view kMethodNames[] = {
#define BRAID_METHOD_NAME(each, ...) #each,
      BRAID_CHANGING_METHODS(BRAID_METHOD_NAME)
#undef BRAID_METHOD_NAME
  };
  const std::string_view owner = kMethodNames[static_cast<std::size_t>(method)];
  if (!domain.empty()) return {Action::kDomainChange, {}, {}, domain, name, owner};
  if (method == Method::apply_schema) return {Action::kSchemaApply, {}, name, {}, {}, owner};
  if (method == Method::merge || method == Method::resolve_conflicts ||
      method == Method::abort_merge)
    return {Action::kBranchMerge, {}, name, {}, {}, owner};
  return {Action::kChange, name, {}, {}, {}, owner};
}

void ask_first_fence(commit::FenceLimits& limits, Method method, const std::string& domain,
                     const std::string& name) {
  ActionRequest request = fenced_request(method, domain, name);
  const auto ask = [&](bool sets_first_fence) -> Status {
    request.sets_first_fence = sets_first_fence;
    return call_out("authorise", [&] { return limits.caller->authorise(request); });
  };
  const Status fenced = ask(true);
  if (fenced) return;
  // The write itself was allowed, but this request may differ from that one: it lacks the source
  // of a merge. A denial that does not depend on the flag is therefore not about the fence.
  const Status plain = ask(false);
  if (!plain && plain.error().code() == ErrorCode::denied &&
      to_string(plain.error()) == to_string(fenced.error()))
    return;
  limits.refusals.push_back({domain, name, fenced.error()});
}

}  // namespace

void limit_first_fence(commit::MutationBatch& batch, Method method, const WriteOptions& options) {
  if (options.caller == nullptr || !options.caller->authorise) return;
  commit::FenceLimits limits{options.caller};
  if (traits_of(method).writes == Writes::rows)
    ask_first_fence(limits, method, {}, batch.scope.name);
  batch.fence_limits = std::make_shared<const commit::FenceLimits>(std::move(limits));
}

void limit_first_fence(commit::MutationBatch& batch, const Gateway& gateway,
                       std::span<const DomainRequest> operations) {
  if (batch.fence_limits == nullptr) return;
  commit::FenceLimits limits = *batch.fence_limits;
  std::set<std::pair<std::string_view, std::string_view>> asked;
  for (const DomainRequest& one : operations) {
    if (commit::scope_fence_of(batch, one.domain).epoch == 0 ||
        !asked.emplace(one.domain, one.scope).second)
      continue;
    if (!commit::has_branch_scopes(one.domain)) {
      ask_first_fence(limits, gateway.method(), one.domain, one.scope);
    } else if (batch.scope.kind == commit::ScopeKind::native) {
      BranchIncarnation incarnation;
      std::from_chars(one.scope.data(), one.scope.data() + one.scope.size(), incarnation.value);
      const auto root = gateway.writer().store().roots.get();
      if (const manifest::Branch* const branch = root->branch(incarnation))
        ask_first_fence(limits, gateway.method(), {}, branch->name);
    }
  }
  batch.fence_limits = std::make_shared<const commit::FenceLimits>(std::move(limits));
}

}  // namespace braid::write
