// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/graphql/graphql_state.h"

namespace braid::engine {

Result<std::shared_ptr<const graphql::TypeSystem>> GraphqlState::types(
    const schema::Catalog& catalog) {
  constexpr std::size_t kSchemasKept = 8;
  const env::Lock lock(mutex_);
  if (const auto found = types_.find(catalog.text()); found != types_.end()) return found->second;
  BRAID_ASSIGN(graphql::TypeSystem made, graphql::generate(catalog.schema()));
  if (types_.size() == kSchemasKept) types_.clear();
  return types_[catalog.text()] = std::make_shared<const graphql::TypeSystem>(std::move(made));
}

void GraphqlState::expire(std::int64_t now_ms) {
  std::erase_if(entries_, [now_ms](const auto& each) {
    return !each.second.is_leased && each.second.expires_ms <= now_ms;
  });
}

Status GraphqlState::begin(const Name& name, StagedTransaction transaction, std::int64_t now_ms) {
  const env::Lock lock(mutex_);
  expire(now_ms);
  if (entries_.contains(name))
    return Error(ErrorCode::already_exists, "a transaction with this id is already open");
  std::size_t own = 0;
  for (const auto& each : entries_) own += each.first.first == name.first ? 1U : 0U;
  if (own == kStagedPerActorMax || entries_.size() == kStagedPerGraphMax) {
    return graphql::over_limit("open_transactions",
                               own == kStagedPerActorMax ? own : entries_.size())
        .with("remedy", "commit or roll back another transaction");
  }
  entries_.emplace(name, Entry{std::move(transaction), now_ms + kStagedLifetimeMs});
  return Unit{};
}

Result<StagedTransaction*> GraphqlState::mark_leased(const Name& name, std::int64_t now_ms) {
  const env::Lock lock(mutex_);
  expire(now_ms);
  const auto found = entries_.find(name);
  if (found == entries_.end())
    return Error(ErrorCode::not_found,
                 "you have no open transaction with this id; a transaction ends when it expires, "
                 "and with the shell or server in which it began");
  if (std::exchange(found->second.is_leased, true))
    return Error(ErrorCode::busy, "another request is using the transaction; try again");
  return &found->second.transaction;
}

Result<GraphqlState::Lease> GraphqlState::acquire(const Name& name, std::int64_t now_ms) {
  BRAID_ASSIGN(StagedTransaction* const transaction, mark_leased(name, now_ms));
  return Lease(transaction, [this, name](const StagedTransaction* used) {
    const env::Lock lock(mutex_);
    entries_.at(name).is_leased = false;
    if (used->has_ended) entries_.erase(name);
  });
}

Status GraphqlState::reserve(const Name& name, std::uint64_t bytes) {
  const env::Lock lock(mutex_);
  std::uint64_t own = bytes;
  std::uint64_t total = bytes;
  for (const auto& [other, entry] : entries_) {
    total += entry.bytes;
    if (other.first == name.first) own += entry.bytes;
  }
  if (own > kStagedActorBytesMax) return graphql::over_limit("staged_bytes", kStagedActorBytesMax);
  if (total > kStagedGraphBytesMax)
    return graphql::over_limit("staged_bytes", kStagedGraphBytesMax);
  entries_.at(name).bytes += bytes;
  return Unit{};
}

}  // namespace braid::engine
