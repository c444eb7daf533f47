// SPDX-License-Identifier: Apache-2.0
// Graph::recoveries: staged writes that did not come to their end by themselves, or have lost a
// file since, read from their records.
#include <algorithm>
#include <set>
#include <tuple>

#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "txn/commit/intent_change.h"
#include "txn/history/history.h"

namespace braid::history {
namespace {

RecoveryInfo begin_info(const Store& store, const Ulid& operation,
                        const commit::MutationBatch& batch) {
  RecoveryInfo info;
  info.operation = operation;
  info.branch = batch.scope.name;
  info.principal = batch.context.principal;
  info.actor = signer_of(store, info.principal);
  info.surface = batch.operations.front().surface;
  info.key = batch.idempotency_key;
  info.authored_ms = batch.created_at_ms;
  return info;
}

/// What the record that armed it says.
Result<RecoveryInfo> begin_info(const Store& store, const Ulid& operation, Position armed) {
  BRAID_ASSIGN(const log::Record record, log::read_one(store.log, armed));
  BRAID_ASSIGN(const commit::MutationBatch batch, commit::decode_armed(record, store.graph));
  return begin_info(store, operation, batch);
}

/// Who wrote the file: a staged write, or else a fold, of which nobody is the author.
Result<RecoveryInfo> writer_of(const Store& store, const table::PinnedFragment& pinned,
                               const std::string& file) {
  const std::string_view name = std::string_view(file).substr(file.rfind('/') + 1);
  const Ulid operation = Ulid::parse(name.substr(0, name.find('-'))).value_or(Ulid{});
  BRAID_ASSIGN(const log::Record record, log::read_one(store.log, pinned.position));
  BRAID_ASSIGN(const bool is_commit, commit::changes_rows(record));
  if (is_commit) {
    BRAID_ASSIGN(const commit::CommitRecord commit, commit::decode_commit(record, store.graph));
    const bool is_its = std::any_of(commit.pins.begin(), commit.pins.end(),
                                    [&](const table::Pin& pin) { return name == pin.object; });
    if (is_its) {
      RecoveryInfo info = begin_info(store, operation, commit.batch);
      info.commit = commit.receipt.commit;
      return info;
    }
  }
  RecoveryInfo info;
  info.operation = operation;
  info.surface = "optimize";
  info.authored_ms = static_cast<std::int64_t>(operation.time_ms());
  return info;
}

Status add_violations(const Store& store, const table::Layers& layers,
                      std::vector<RecoveryInfo>& out) {
  std::set<std::string, std::less<>> seen;
  for (const table::PinnedFragment& pinned : layers.all()) {
    const Status there = store.fragments.check_there(pinned);
    if (there) continue;
    const std::string* const file = there.error().detail("file");
    if (there.error().code() != ErrorCode::corrupt || file == nullptr) return there;
    if (!seen.insert(*file).second) continue;
    BRAID_ASSIGN(RecoveryInfo info, writer_of(store, pinned, *file));
    info.outcome = RecoveryInfo::Outcome::kPublished;
    info.state = "violation";
    info.reason = name_of(there.error().code());
    info.file = *file;
    out.push_back(std::move(info));
  }
  return Unit{};
}

Result<RecoveryInfo> to_info(const Store& store, const manifest::Recovery& recovery) {
  BRAID_ASSIGN(RecoveryInfo info, begin_info(store, recovery.operation, recovery.armed));
  BRAID_ASSIGN(const log::Record record, log::read_one(store.log, recovery.position));
  info.recovered_ms = record.time_ms;
  if (recovery.is_forward) {
    BRAID_ASSIGN(const commit::CommitRecord commit, commit::decode_commit(record, store.graph));
    info.outcome = RecoveryInfo::Outcome::kPublished;
    info.state = name_of(commit::FoundWrite::confirmed);
    info.commit = commit.receipt.commit;
    return info;
  }
  BRAID_ASSIGN(commit::IntentStep step, commit::decode_step(record));
  info.outcome = RecoveryInfo::Outcome::kRolledBack;
  info.state = name_of(step.found);
  info.reason = std::move(step.reason);
  return info;
}

/// One whose records are damaged cannot be ended. It is listed with as much as can be read.
Result<RecoveryInfo> to_info(const Store& store, const manifest::Intent& intent,
                             const schema::Schema& schema) {
  RecoveryInfo info;
  info.operation = intent.operation;
  const Status read = [&]() -> Status {
    BRAID_ASSIGN(info, begin_info(store, intent.operation, intent.armed));
    if (intent.phase == manifest::IntentPhase::confirmed) {
      BRAID_TRY(commit::read_confirmed(store.log, intent, schema, store.env.random));
    }
    return Unit{};
  }();
  info.state = name_of(intent.phase);
  if (read) return info;
  if (read.error().code() != ErrorCode::corrupt) return read.error();
  info.reason = name_of(ErrorCode::corrupt);
  if (const std::string* const file = read.error().detail("file")) info.file = *file;
  return info;
}

}  // namespace

Result<std::vector<RecoveryInfo>> list_recoveries(const Store& store, const manifest::Root& root) {
  std::vector<manifest::Recovery> recoveries;
  Status status = Unit{};
  const std::string all = state::recovery_prefix();
  BRAID_TRY(root.view().scan(all, all, [&](std::string_view key, std::string_view value) {
    const auto operation = state::decode_recovery_key(key);
    const auto recovery = manifest::decode_recovery(operation ? *operation : Ulid{}, value);
    if (operation && recovery) {
      recoveries.push_back(*recovery);
      return true;
    }
    status = operation ? recovery.error() : operation.error();
    return false;
  }));
  BRAID_TRY(std::move(status));
  std::vector<RecoveryInfo> out;
  for (const manifest::Recovery& recovery : recoveries) {
    // One that is being rolled back is told once, as one under way.
    if (root.intents->find(recovery.operation) != nullptr) continue;
    BRAID_ASSIGN(RecoveryInfo info, to_info(store, recovery));
    out.push_back(std::move(info));
  }
  for (const manifest::Intent& intent : root.intents->all()) {
    BRAID_ASSIGN(RecoveryInfo info,
                 to_info(store, intent, root.catalogs->schema_at(manifest::kFirstCatalog)));
    out.push_back(std::move(info));
  }
  BRAID_TRY(add_violations(store, *root.layers, out));
  std::sort(out.begin(), out.end(), [](const RecoveryInfo& a, const RecoveryInfo& b) {
    return std::tie(a.operation, a.file) < std::tie(b.operation, b.file);
  });
  return out;
}

}  // namespace braid::history
