// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/fences.h"

#include <algorithm>
#include <utility>

#include "base/util/references.h"
#include "base/value/fields.h"
#include "txn/commit/conditions.h"
#include "txn/commit/group_decision.h"
#include "txn/commit/protection.h"

namespace braid::commit {
namespace {

constexpr std::string_view kBranchScopedDomains[] = {"cross_modal", "merge", "multi_graph"};

template <class T>
T clear_field(const Value::Object& fields, std::string_view name) {
  const T* const value = columnar::find_field_as<T>(fields, name);
  return value == nullptr ? T{} : *value;
}

Status add_fenced_scope(FenceClear& clear, const state::StateView& view, std::string_view domain,
                        const std::string& scope) {
  BRAID_ASSIGN(const ScopeHead head, scope_head(view, domain, scope));
  if (head.fence.epoch == 0) return Unit{};
  clear.scopes.push_back({std::string(domain), scope, head.version});
  clear.fence = std::max(clear.fence, head.fence);
  return Unit{};
}

}  // namespace

bool has_branch_scopes(std::string_view domain) {
  return std::ranges::count(kBranchScopedDomains, domain) > 0;
}

manifest::StoredFence scope_fence_of(const MutationBatch& batch, std::string_view domain) {
  // A merge into a fenced branch must not lock the reviewers out.
  return domain == kReviewDomain ? manifest::StoredFence{} : fence_of(batch);
}

Value::Object to_effect(const FenceClear& clear) {
  Value::List scopes;
  for (const FenceClear::Scope& one : clear.scopes) {
    scopes.emplace_back(columnar::make_fields(
        {{"domain", one.domain}, {"scope", one.name}, {"version", one.version}}));
  }
  return columnar::make_fields({{"branch", clear.branch},
                                {"incarnation", clear.incarnation.value},
                                {"scopes", std::move(scopes)},
                                {"epoch", clear.fence.epoch},
                                {"token", clear.fence.token},
                                {"principal", clear.principal},
                                {"purpose", clear.purpose},
                                {"time", DateTime{clear.time_ms}},
                                {"position", clear.position.value}});
}

Result<FenceClear> decode_fence_clear(const Value::Object& effect) {
  const auto text = clear_field<std::string>;
  const auto number = clear_field<std::uint64_t>;
  FenceClear clear{.branch = text(effect, "branch"),
                   .incarnation = BranchIncarnation{number(effect, "incarnation")},
                   .fence = {number(effect, "epoch"), text(effect, "token")},
                   .principal = text(effect, "principal"),
                   .purpose = text(effect, "purpose"),
                   .time_ms = clear_field<DateTime>(effect, "time").ms,
                   .position = Position{number(effect, "position")}};
  for (const Value& item : clear_field<Value::List>(effect, "scopes")) {
    if (const auto* const one = item.as<Value::Object>())
      clear.scopes.push_back({text(*one, "domain"), text(*one, "scope"), number(*one, "version")});
  }
  if (to_effect(clear) == effect && (!clear.branch.empty() || clear.scopes.size() == 1))
    return clear;
  return Error(ErrorCode::corrupt, "the record of a cleared fence cannot be read");
}

Result<FenceClear> fence_clear_of(const TransactionPart& part) {
  if (part.sections.empty() || part.sections.front().domain != kFenceDomain) return FenceClear{};
  return decode_fence_clear(
      part.sections.front().operations.front().effect.value_or(Value::Object{}));
}

Result<FenceClear> fences_of(const manifest::Branch& branch, const state::StateView& view) {
  FenceClear clear{.branch = branch.name, .incarnation = branch.incarnation, .fence = branch.fence};
  for (const std::string_view domain : kBranchScopedDomains)
    BRAID_TRY(add_fenced_scope(clear, view, domain, std::to_string(branch.incarnation.value)));
  return clear;
}

bool clear_branch_fence(manifest::BranchMap& branches, BranchIncarnation incarnation) {
  const manifest::Branch* const branch = branches.find(incarnation);
  if (branch == nullptr) return false;
  manifest::Branch cleared = *branch;
  cleared.fence = {};
  branches.put(std::move(cleared));
  return true;
}

Status check_first_fence(const MutationBatch& batch, const manifest::Branch& branch) {
  if (batch.fence_limits == nullptr || branch.fence.epoch != 0) return Unit{};
  for (const FenceLimits::Refusal& refusal : batch.fence_limits->refusals) {
    if (refusal.domain.empty() && refusal.name == branch.name) return refusal.error;
  }
  return Unit{};
}

Status GroupDecision::check_fence_limits(const MutationBatch& batch) const {
  if (batch.fence_limits == nullptr) return Unit{};
  const FenceLimits& limits = *batch.fence_limits;
  const state::StateView view = domain_state().view();
  for (const FenceLimits::Refusal& refusal : limits.refusals) {
    if (!refusal.domain.empty()) {
      BRAID_ASSIGN(const ScopeHead head, scope_head(view, refusal.domain, refusal.name));
      if (head.fence.epoch == 0) return refusal.error;
    } else if (const manifest::Branch* const branch = heads_.branches.find(refusal.name)) {
      BRAID_TRY(check_first_fence(batch, *branch));
    }
  }
  if (!limits.valid_at || batch.placement_epoch == 0) return Unit{};
  BRAID_ASSIGN(const auto cleared,
               DomainView(view, kFenceDomain, last())
                   .written_at(kClearedBranchesScope, std::to_string(batch.scope.branch.value)));
  if (cleared <= limits.valid_at) return Unit{};
  return Error(ErrorCode::stale_fence, "the branch's fence was cleared after the write began")
      .with("branch", batch.scope.name);
}

Result<std::optional<GroupDecision::Verdict>> GroupDecision::decide_clear(PreparedChange& change) {
  DomainRequest request = change.operations.front();
  const auto name = clear_field<std::string>(request.arguments, "branch");
  const auto domain = clear_field<std::string>(request.arguments, "domain");
  const auto scope = clear_field<std::string>(request.arguments, "scope");
  FenceClear clear;
  if (name.empty()) {
    BRAID_TRY(add_fenced_scope(clear, domain_state().view(), domain, scope));
  } else if (const manifest::Branch* const branch = heads_.branches.find(name)) {
    // The later steps of a multi-graph transaction repeat the fence.
    BRAID_TRY(check_hold(nullptr, branch->incarnation));
    BRAID_ASSIGN(clear, fences_of(*branch, domain_state().view()));
  }
  if (clear.fence.epoch == 0) {
    const Error none(ErrorCode::not_found,
                     "there is no such fence; \"<@fence list>\" shows all"_refs);
    return name.empty() ? none.with("domain", domain).with("scope", scope)
                        : none.with("branch", name);
  }
  clear.principal = change.batch.context.principal;
  clear.purpose = change.batch.context.purpose.value_or("");
  clear.time_ms = time_ms();
  clear.position = last().next();
  request.arguments = to_effect(clear);
  // The change may be decided again, so it keeps the request that was sent.
  const auto sent = std::exchange(change.operations, std::span<const DomainRequest>(&request, 1));
  Result<BoundDomains> bound = bind_domains(change);
  change.operations = sent;
  if (!bound) return bound.error();
  std::optional<Verdict> verdict = bind_receipt(change, 1, &*bound);
  if (verdict && clear_branch_fence(heads_.branches, clear.incarnation))
    moved_.push_back(clear.incarnation);
  return verdict;
}

}  // namespace braid::commit
