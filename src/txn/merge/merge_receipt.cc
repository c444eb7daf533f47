// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merge_receipt.h"

#include <utility>

#include "base/util/error_reason.h"
#include "storage/schema/evolution.h"
#include "txn/commit/prepared_change.h"
#include "txn/history/history.h"
#include "txn/merge/stored_result.h"

namespace braid::merge {

std::vector<SchemaChange> schema_changes_at(const manifest::Root& root, Position position) {
  if (position == manifest::kFirstCatalog || !root.catalogs->has(position)) return {};
  const table::SchemaVersion& version = *root.catalogs->at(position);
  return schema::list_changes(version.previous->catalog->schema(), version.catalog->schema());
}

Result<MergeResult> with_receipt(const history::Store& store, MergeResult result, Receipt receipt,
                                 std::size_t callers_operations) {
  using Outcome = MergeResult::Outcome;
  const bool is_replayed = receipt.replayed;
  const bool is_commit = receipt.sequence != Sequence{};
  const Position position = receipt.position;
  if (is_replayed) result = {};
  if (is_replayed && position.value != commit::kUnassigned) {
    BRAID_ASSIGN(const log::Record record, log::read_one(store.log, position));
    BRAID_TRY(read_stored_result(store, record, result));
  }
  if (!is_commit && callers_operations == 0)
    receipt.commit.reset();  // at most a session was removed
  receipt.results.resize(callers_operations);
  result.receipt = std::move(receipt);
  if (!is_commit) result.outcome = Outcome::kAlreadyUpToDate;
  // A concurrent commit turns a fast-forward into a merge.
  if (!is_commit || (!is_replayed && result.outcome != Outcome::kFastForward)) return result;
  if (position.value == commit::kUnassigned) return result;
  const Result<history::ReadCommit> found = history::read_commit(store, position);
  if (!found)
    return base::after_commit("the merge is committed, but cannot be read back", found.error());
  const history::ReadCommit& read = *found;
  BRAID_ASSIGN(const history::CommitLinks links, history::links_of(read.record));
  result.outcome = links.is_fast_forward ? Outcome::kFastForward : Outcome::kMerged;
  if (!is_replayed) return result;
  const auto root = store.roots.get();
  result.changes = history::to_info(store, *root, read).changes;
  result.schema = schema_changes_at(*root, position);
  if (read.commit.transaction && !read.commit.transaction->revision.merge) {
    const schema::Schema& types = root->catalogs->schema_at(links.meta.catalog);
    for (const commit::JoinedRow& row : read.commit.transaction->revision.joined) {
      const schema::RecordType* const type = table::type_of(types, row.table);
      if (type != nullptr && !type->is_keyed()) ++result.duplicates.count;
    }
  }
  if (read.commit.transaction && read.commit.transaction->revision.merge) {
    const commit::MergeSource& merged = *read.commit.transaction->revision.merge;
    if (merged.base) result.base = merged.base->id;
    if (merged.fork.head) result.source = merged.fork.head->id;
    result.source_deleted = merged.deleted != BranchIncarnation{};
  }
  return result;
}

}  // namespace braid::merge
