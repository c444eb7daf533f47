// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify_domains.h"

#include <algorithm>
#include <cstdint>

#include "storage/state/keys.h"
#include "txn/commit/fences.h"
#include "txn/commit/replay.h"

namespace braid::verify {

Status VerifiedDomains::add(const commit::CommitRecord& record, Position position) {
  Status status = Unit{};
  const commit::TransactionPart& part = *record.transaction;
  for (const commit::DomainSection& section : part.sections) {
    commit::DomainHead& head = domains_[section.domain];
    const auto events = static_cast<std::uint64_t>(
        std::ranges::count(part.events, section.domain, &commit::OutboxEvent::domain));
    if (section.previous != head.position ||
        section.sequence.value != head.sequence.value + events) {
      status = commit::does_not_follow(position, "domain sequence").with("domain", section.domain);
    }
    head = {section.has_effect() ? position : head.position, section.sequence};
    if (!add_scopes(section, commit::scope_fence_of(record.batch, section.domain))) {
      status = commit::does_not_follow(position, "scope version or fence")
                   .with("domain", section.domain);
    }
  }
  BRAID_ASSIGN(const commit::FenceClear clear, commit::fence_clear_of(part));
  for (const commit::FenceClear::Scope& scope : clear.scopes) {
    const commit::ScopeHead head = exchange(scope.domain, scope.name, {scope.version});
    if (head.version != scope.version || clear.fence < head.fence)
      status = commit::does_not_follow(position, "cleared fence").with("domain", scope.domain);
  }
  return status;
}

bool VerifiedDomains::add_scopes(const commit::DomainSection& section,
                                 const manifest::StoredFence& fence) {
  std::map<std::string, std::uint64_t> steps;
  for (const commit::DomainEffect& one : section.operations)
    steps[one.scope] |= one.effect ? 1U : 0U;
  bool follows = true;
  for (const commit::DomainEffect& one : section.operations) {
    const commit::ScopeHead head = exchange(section.domain, one.scope, {one.scope_version, fence});
    const std::uint64_t step = std::exchange(steps[one.scope], 0);
    follows = follows && one.scope_version == head.version + step && !(fence < head.fence);  // C24
  }
  return follows;
}

commit::ScopeHead VerifiedDomains::exchange(std::string_view domain, std::string_view scope,
                                            const commit::ScopeHead& head) {
  const std::string key = state::scope_head_key(domain, scope);
  const std::string previous = scopes_.get(key).value_or("");
  base::ByteWriter out;
  out.varint(head.version);
  out.varint(head.fence.epoch);
  out.bytes(head.fence.token);
  scopes_.put(key, out.view());
  base::ByteReader in(previous);  // it reads zeros for a new scope
  return {in.varint(), {in.varint(), std::string(in.bytes())}};
}

}  // namespace braid::verify
