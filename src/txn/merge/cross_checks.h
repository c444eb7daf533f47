// SPDX-License-Identifier: Apache-2.0
// Finds the constraints that a bulk merge breaks, and puts the rows involved into a draft, where
// violations.h reports them. Each side is valid by itself, so a violation needs a change of both.
// It is therefore enough to read the changes of one side, and each constraint takes the smaller.
// That holds only for aligned tables; change_checks.h covers the others.
// Threads: one.
#pragma once

#include "txn/history/diff_candidates.h"
#include "txn/merge/draft.h"
#include "txn/merge/merged_rows.h"

namespace braid::merge {

/// What one side wrote since an earlier snapshot.
struct SideWrites {
  Side side = kOurs;
  const table::Image& earlier;
  const history::WrittenRows& rows;

  /// Adds the ids that may differ, unless the side lacks the table.
  Status add_ids(const MergedRows& merged, TableId table, std::size_t tag,
                 history::IdMerge& ids) const;
};

/// `theirs` starts at the merge base. So does `ours`, or else at a later version of ours whose
/// merge is known to be valid. Rows that combine values of both sides need check_combined_row().
Status cross_check(const MergedRows& merged, const SideWrites& ours, const SideWrites& theirs,
                   Draft& draft);

/// cross_check() and a ChangeCheck for rows that ours wrote later, and that theirs has not changed.
Status check_later_writes(const MergedRows& merged, const SideWrites& ours,
                          const SideWrites& theirs, Draft& draft);

/// Receives a unique tuple that neither side has, and the id of its row.
using NewTuple = std::function<Status(const table::SpillMap::Key&, const std::string&)>;
/// For a row of the result that may equal neither ours nor theirs.
Status check_combined_row(const MergedRows& merged, const schema::RecordType& type,
                          const Sides<MaybeRow>& sides, const table::RowImage& row, Draft& draft,
                          const NewTuple& remember = {});

}  // namespace braid::merge
