// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/audit.h"

#include "storage/manifest/hidden_branch.h"
#include "txn/history/history.h"

namespace braid::projection {
namespace {

std::int64_t time_ms_of(const LoggedWrite& write) {
  if (write.commit.meta) return write.commit.meta->committed_ms;
  if (write.commit.transaction) return write.commit.transaction->header.committed_ms;
  return write.record.time_ms;
}

std::uint64_t time_key(std::int64_t time_ms) {
  return number_key(KeyKind::kTime, static_cast<std::uint64_t>(std::max<std::int64_t>(time_ms, 0)));
}

bool is_selected(const AuditEntry& entry, const AuditFilter& filter) {
  return (filter.actor.empty() || entry.actor == filter.actor || entry.principal == filter.actor) &&
         (filter.key.empty() || entry.key == filter.key) &&
         (!filter.since_ms || entry.time_ms >= *filter.since_ms) &&
         (!filter.until_ms || entry.time_ms < *filter.until_ms);
}

}  // namespace

AuditEntry audit_entry(const history::Store& store, const LoggedWrite& write) {
  const commit::MutationBatch& batch = write.commit.batch;
  AuditEntry entry;
  entry.position = write.record.position;
  entry.time_ms = time_ms_of(write);
  entry.principal = batch.context.principal;
  entry.actor = history::signer_of(store, entry.principal);
  entry.surface = batch.operations.front().surface;
  if (write.commit.meta || !write.commit.transaction)
    entry.branch = manifest::tag_name_of(batch.scope.name).value_or(batch.scope.name);
  entry.commit = write.commit.receipt.commit;
  entry.key = batch.idempotency_key;
  entry.purpose = batch.context.purpose.value_or("");
  return entry;
}

Result<LogIndex::Keys> AuditProjection::keys_of(const manifest::Root& /*root*/,
                                                const LoggedWrite& write) const {
  const commit::MutationBatch& batch = write.commit.batch;
  if (manifest::is_merge_reference(batch.scope.name)) return Keys();
  return Keys{time_key(time_ms_of(write)), text_key(KeyKind::kPrincipal, batch.context.principal),
              text_key(KeyKind::kIdempotencyKey, batch.idempotency_key)};
}

Status AuditProjection::read(const manifest::Root& root, const AuditFilter& filter,
                             const ProjectionVisitor<AuditEntry>& visit) const {
  std::vector<KeyRange> ranges;
  if (!filter.key.empty()) ranges.push_back(only(text_key(KeyKind::kIdempotencyKey, filter.key)));
  if (!filter.actor.empty()) {
    const std::string principal = filter.actor.starts_with("principal:sha256:")
                                      ? filter.actor
                                      : commit::principal_of(store_.graph, filter.actor);
    ranges.push_back(only(text_key(KeyKind::kPrincipal, principal)));
  }
  if (ranges.empty() || filter.since_ms || filter.until_ms) {
    ranges.push_back(
        {time_key(filter.since_ms.value_or(0)), time_key(filter.until_ms.value_or(INT64_MAX))});
  }
  return find(root, ranges, Match::kAll, [&](const LoggedWrite& write) -> Result<bool> {
    const AuditEntry entry = audit_entry(store_, write);
    if (!is_selected(entry, filter)) return true;
    return visit(entry);
  });
}

}  // namespace braid::projection
