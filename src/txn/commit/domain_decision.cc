// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/domain_decision.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

#include "base/util/references.h"
#include "base/value/fields.h"
#include "txn/commit/conditions.h"
#include "txn/commit/fences.h"

namespace braid::commit {
namespace {

class DomainDecider {
 public:
  DomainDecider(const DomainSet& domains, const MutationBatch& batch, DecisionPoint point)
      : domains_(domains), batch_(batch), point_(std::move(point)) {}

  /// Fences come first for all scopes: a superseded writer must be told to stop, not to retry.
  Status check_scope(const DomainRequest& request) {
    const auto [scope, is_new] = scopes_.try_emplace({request.domain, request.scope});
    if (!is_new) return Unit{};
    BRAID_ASSIGN(const ScopeHead head,
                 scope_head(point_.state.view(), request.domain, request.scope));
    scope->second.version = head.version;
    const manifest::StoredFence fence = scope_fence_of(batch_, request.domain);
    if (fence < head.fence) {  // C24
      return Error(ErrorCode::stale_fence, "a writer with a higher fence has taken over the scope")
          .with("domain", request.domain)
          .with("scope", request.scope)
          .with("expected", fence_text(fence))
          .with("actual", fence_text(head.fence))
          .with("remedy",
                "stop writing, or pass your fence if you own the scope; an administrator can "
                "remove a fence with \"<@fence clear>\""_refs);
    }
    decision_.raises_fence = decision_.raises_fence || head.fence < fence;
    const ExpectedVersion& expected = batch_.expected_version;
    if (expected.kind != ExpectedVersion::Kind::native || expected.version == head.version)
      return Unit{};
    return Error(ErrorCode::stale_version, "the scope is at another version")
        .with("domain", request.domain)
        .with("scope", request.scope)
        .with("expected", expected.version)
        .with("actual", head.version);
  }

  Status decide(const DomainRequest& request, std::size_t index, bool is_last) {
    BRAID_ASSIGN(const DomainHandler* const handler, domains_.requested(request.domain));
    const DomainView view(point_.state.view(), request.domain, point_.position);
    const DecideContext context{view,           point_.time_ms, point_.random, point_.blobs,
                                point_.receipt, point_.times,   point_.facts,  point_.counters};
    Promise* const promise =
        index < point_.promises.size() ? point_.promises[index].get() : nullptr;
    BRAID_ASSIGN(Decision decision, promise != nullptr ? promise->decide(*handler, request, context,
                                                                         point_.counters == nullptr)
                                                       : handler->decide(request, context));
    BRAID_ASSIGN(DomainSection* const section, section_for(request.domain));
    BRAID_TRY(columnar::check_fields(decision.result));
    if (decision.effect) {
      BRAID_TRY(columnar::check_fields(*decision.effect));
      scopes_.at({request.domain, request.scope}).is_changed = true;
      if (decision.emits_event) add_event(*section, request);
      if (!is_last) {
        std::vector<state::StateWrite> writes;
        DomainWrites entries(request.domain, point_.position, writes);
        BRAID_TRY(handler->apply(request.scope, *decision.effect, entries));
        point_.state.add(writes);
      }
    }
    section->operations.push_back(
        {request.operation, request.scope, 0, std::move(decision.effect)});
    decision_.results.push_back(
        {request.domain, request.operation, request.scope, 0, std::move(decision.result)});
    return Unit{};
  }

  DomainDecision finish() && {
    for (DomainSection& section : decision_.part.sections) {
      for (DomainEffect& one : section.operations) {
        one.scope_version = version_after(section.domain, one.scope);
      }
    }
    for (DomainResult& result : decision_.results) {
      result.scope_version = version_after(result.domain, result.scope);
    }
    return std::move(decision_);
  }

 private:
  struct Scope {
    std::uint64_t version = 0;
    bool is_changed = false;
  };

  Result<DomainSection*> section_for(const std::string& domain) {
    std::vector<DomainSection>& sections = decision_.part.sections;
    const auto found = std::ranges::find(sections, domain, &DomainSection::domain);
    if (found != sections.end()) return &*found;
    BRAID_ASSIGN(const DomainHead head, domain_head(point_.state.view(), domain));
    sections.push_back({domain, head.position, head.sequence, {}});
    return &sections.back();
  }

  void add_event(DomainSection& section, const DomainRequest& request) {
    OutboxEvent& event = decision_.part.events.emplace_back();
    event.previous = section.sequence;
    event.sequence = section.sequence = section.sequence.next();
    event.scope = VersionScope::non_graph;
    event.kind = request.domain + "." + request.operation;
    event.domain = request.domain;
  }

  std::uint64_t version_after(std::string_view domain, std::string_view name) const {
    const Scope& scope = scopes_.at({domain, name});
    return scope.version + (scope.is_changed ? 1 : 0);
  }

  const DomainSet& domains_;
  const MutationBatch& batch_;
  DecisionPoint point_;
  /// The keys point into the requests.
  std::map<std::pair<std::string_view, std::string_view>, Scope> scopes_;
  DomainDecision decision_;
};

}  // namespace

void PendingState::add(const std::vector<state::StateWrite>& writes) {
  // This overlay is never published, so its positions only order its runs.
  const Position next = overlay_->last().next();
  overlay_ = overlay_->with({next, next}, writes);
}

Status check_scopes(const DomainSet& domains, const MutationBatch& batch,
                    std::span<const DomainRequest> operations, DecisionPoint point) {
  DomainDecider decider(domains, batch, std::move(point));
  for (const DomainRequest& request : operations) BRAID_TRY(decider.check_scope(request));
  return Unit{};
}

Result<DomainDecision> decide_domains(const DomainSet& domains, const MutationBatch& batch,
                                      std::span<const DomainRequest> operations,
                                      DecisionPoint point) {
  DomainDecider decider(domains, batch, std::move(point));
  for (const DomainRequest& request : operations) BRAID_TRY(decider.check_scope(request));
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Status decided = decider.decide(operations[i], i, i + 1 == operations.size());
    if (!decided)
      return operations.size() == 1 ? decided.error() : decided.error().with("operation", i);
  }
  return std::move(decider).finish();
}

}  // namespace braid::commit
