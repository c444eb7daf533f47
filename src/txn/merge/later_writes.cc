// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/later_writes.h"

#include <algorithm>

#include "txn/merge/changed_reads.h"

namespace braid::merge {

bool LaterWrites::compare(const table::RowUse& later, const table::RowUse& theirs,
                          bool is_any_row) {
  using table::RowUse;
  if ((later.has(RowUse::kDeleted) && theirs.has_finding()) ||
      (later.has_finding() && theirs.has(RowUse::kDeleted)))
    return false;
  is_ours_stale_ = is_ours_stale_ || theirs.has_change();
  // A load relies only on the rows that it changes, and the committer compares those.
  const bool relies = !theirs.has(RowUse::kLoaded) &&
                      (!is_any_row || !theirs.cells.empty() || theirs.has(RowUse::kReadAll));
  is_theirs_stale_ = is_theirs_stale_ || (relies && later.has_change());
  return true;
}

bool LaterWrites::compare_rows(const table::UsedRows& later, const SideFootprints& theirs) {
  for (const std::uint64_t row : later.rows) {
    for (const SideFootprints::Entry& entry : theirs.of_row(later.table, row)) {
      if (!compare(later.use, *entry.use, entry.is_for_any_row)) return false;
    }
  }
  const auto fits = [&](const table::UsedRows& group) {
    return group.table != later.table || compare(later.use, group.use, true);
  };
  return !later.rows.empty() || std::ranges::all_of(theirs.writes(), [&](const auto& write) {
    return std::ranges::all_of(write.footprint.rows, fits);
  });
}

Status LaterWrites::compare_patterns(const history::CommitView& head,
                                     const SideFootprints& theirs) {
  const schema::Schema& types = head.image.schema();
  const NamedTables tables = named_tables(types);
  const GraphVersion before = version_of_commit(seen_);
  const GraphVersion after = version_of_commit(head);
  ChangedReads reads(store_, types, tables, theirs, before, after);
  if (reads.empty() || head.branch.head == seen_.branch.head) return Unit{};
  BRAID_ASSIGN(
      const history::WrittenRows written,
      history::WrittenRows::between(store_, *head.root, seen_, head, written_id_bytes_max(store_)));
  for (const schema::TypeRef type : schema::types_of(types)) {
    history::IdMerge ids;
    BRAID_TRY(written.add_candidates(type, type, 0, ids));
    BRAID_TRY(visit_ids(store_, ids, [&](const std::string& id) -> Status {
      if (is_theirs_stale_) return Unit{};
      BRAID_ASSIGN(const MaybeRow was, before.row(type->id, id));
      BRAID_ASSIGN(const MaybeRow is, after.row(type->id, id));
      return reads.find(type->id, pointer_to(was), pointer_to(is), [this](const auto&) -> Status {
        is_theirs_stale_ = true;
        return Unit{};
      });
    }));
  }
  return Unit{};
}

Result<bool> LaterWrites::leave_plan_intact(const history::CommitView& head) {
  const schema::Schema& types = head.image.schema();
  const history::AncestryIndex earlier(store_, *seen_.root);
  const history::AncestryIndex present(store_, *head.root);
  const history::Reach seen(earlier, seen_.branch);
  BRAID_ASSIGN(const SideFootprints later,
               SideFootprints::read(history::Reach(present, head.branch), seen, types));
  if (later.writes().empty()) return true;
  if (!has_same_types_) return false;  // the footprints may have other ids for one table
  if (!theirs_) {
    BRAID_ASSIGN(theirs_, SideFootprints::read(history::Reach(earlier, source_), seen, types));
  }
  if (!theirs_) return true;
  for (const RecordedWrite& write : later.writes()) {
    is_ours_stale_ = is_ours_stale_ || !write.footprint.patterns.empty();
    for (const table::UsedRows& group : write.footprint.rows) {
      if (!compare_rows(group, *theirs_)) return false;
    }
  }
  BRAID_TRY(compare_patterns(head, *theirs_));
  seen_ = head;
  return !is_ours_stale_ || !is_theirs_stale_;
}

}  // namespace braid::merge
