// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/prepared_change.h"

#include <algorithm>
#include <tuple>

#include "base/util/assert.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "storage/table/kept_keys.h"
#include "storage/table/large_values.h"
#include "txn/commit/replay.h"

namespace braid::commit {

std::vector<MovedEdge> moved_edges_of(std::vector<table::EdgeMove> moves) {
  std::sort(moves.begin(), moves.end(), [](const auto& left, const auto& right) {
    return std::tie(left.table, left.id) < std::tie(right.table, right.id);
  });
  std::vector<MovedEdge> edges;
  for (const table::EdgeMove& move : moves) {
    if (!move.old_src.empty())
      edges.push_back({move.table, move.id, move.old_src, state::Direction::kOut});
    if (!move.old_dst.empty())
      edges.push_back({move.table, move.id, move.old_dst, state::Direction::kIn});
  }
  return edges;
}

void finish_footprint(PreparedChange& change, const table::Image& image) {
  const BatchContext& context = change.batch.context;
  if (manifest::is_of_refresh(change.batch.scope.name)) return;
  table::finish_footprint(change.built, image, context.principal, context.purpose.value_or(""));
}

Result<bool> prepare_inline(PreparedChange& change, const table::Image& image, env::Random& random,
                            const InlineBudget& budget) {
  if (!change.built.moved.empty()) change.revision.moved_edges.clear();  // of an earlier build
  BRAID_ASSIGN(change.built, change.build(image));
  if (!change.built.moved.empty()) change.revision.moved_edges = moved_edges_of(change.built.moved);
  finish_footprint(change, image);
  BRAID_TRY(table::refer_to_replaced_rows(image, change.schema(image), change.built.changes));
  change.encoded = {};
  change.changes_section = {};
  if (change.built.changes.row_count() > budget.rows_max) return false;
  table::forget_few_kept_keys(change.built.changes);
  table::EncodedChangeSet encoded = table::encode(change.built.changes, change.schema(image));
  if (encoded.bytes.size() > budget.bytes_max) return false;
  change.encoded = std::move(encoded);
  change.changes_section = make_section(state::SectionTag::changes, change.encoded.bytes, random);
  return true;
}

StagedRows::StagedRows(const table::ChangeSet& changes, BranchIncarnation branch)
    : changes_(changes),
      branch_(branch),
      has_keys_(changes.row_count() <= RecentWrites::kStagedRowsMax),
      counts_(changes.tables.size()),
      hashes_(changes.tables.size()) {}

void StagedRows::note(std::size_t table) {
  const table::TableChanges& changes = changes_.tables[table];
  counts_[table] = count_of(changes);
  if (!has_keys_) return;
  std::vector<std::uint64_t>& hashes = hashes_[table];
  hashes.reserve(changes.rows.size());
  for (const table::RowChange& change : changes.rows) {
    hashes.push_back(
        KeySet::hash_of(state::row_version_prefix(changes.table, branch_, change.row.id)));
  }
}

std::shared_ptr<const KeySet> StagedRows::keys() const {
  if (!has_keys_) return nullptr;
  std::vector<std::uint64_t> all;
  for (const auto& hashes : hashes_) all.insert(all.end(), hashes.begin(), hashes.end());
  return std::make_shared<const KeySet>(std::move(all));
}

void prepare_staged(PreparedChange& change, std::vector<table::Pin> pins,
                    std::vector<manifest::TableCounts> tables, std::shared_ptr<const KeySet> rows,
                    const schema::Schema& schema, env::Random& random) {
  BRAID_ASSERT(!pins.empty());
  const table::ChangeSet without_rows{{}, change.built.changes.hash_parts};
  change.pins = std::move(pins);
  change.staged_tables = std::move(tables);
  change.staged_rows = std::move(rows);
  change.encoded = table::encode(without_rows, schema);
  change.changes_section = make_section(state::SectionTag::changes, change.encoded.bytes, random);
}

Error read_set_changed(const PreparedChange& change, const std::string& member, Position actual) {
  return Error(ErrorCode::read_set_changed,
               member == kSchemaMember
                   ? "the schema changed while this transaction was being prepared; retry it"
                   : "others changed what this change relied on")
      .with("member", member)
      .with("expected", change.token.based_on.value)
      .with("actual", actual.value);
}

Status check_replay_identity(const MutationBatch& stored, const MutationBatch& retry) {
  const char* differs = nullptr;
  BatchScope scope = retry.scope;
  if (scope.branch == BranchIncarnation{}) scope.branch = stored.scope.branch;
  if (stored.scope != scope) differs = "scope";
  if (stored.context.principal != retry.context.principal) differs = "principal";
  if (stored.idempotency_key != retry.idempotency_key) differs = "idempotency_key";
  if (stored.request_digest != retry.request_digest) differs = "request";
  if (stored.context.purpose != retry.context.purpose) differs = "purpose";
  if (differs == nullptr) return Unit{};
  if (stored.scope.name == scope.name && stored.scope.branch != scope.branch) {
    return Error(ErrorCode::idempotency_conflict,
                 "this idempotency key was used on an earlier branch of this name")
        .with("key", retry.idempotency_key)
        .with("differs", "branch")
        .with("remedy", "look whether the change came with that branch before you send it anew");
  }
  return Error(ErrorCode::idempotency_conflict,
               "this idempotency key was used for another request, which is applied or under way")
      .with("key", retry.idempotency_key)
      .with("differs", differs);
}

}  // namespace braid::commit
