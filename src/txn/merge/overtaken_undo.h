// SPDX-License-Identifier: Apache-2.0
// Corrects the merge of an undo that other work has overtaken.
//
// An undo on one side deletes Ann's row. The other side has Bob, who found the same row, and the
// merge that brought Ann and Bob together wrote nothing. The three recorded versions of the row
// cannot show that it must stay. So they are computed again without the omitted commits, and the
// merge of those versions replaces the merge of the recorded ones.
// Threads: one.
#pragma once

#include <map>
#include <vector>

#include "txn/merge/draft.h"
#include "txn/merge/row_facts.h"
#include "txn/merge/undo_graph.h"

namespace braid::merge::undo {

struct OvertakenRows {
  /// What the merge must give, in the tables and columns of ours.
  std::map<RowKey, MaybeRow> rows = {};
};

/// Reads no commit unless one side has an undo, and the other a merge or an undo. Fails if the
/// rows cannot be computed again, unless the other side has written none of them.
Result<OvertakenRows> find_overtaken_rows(const history::Store& store, const MergeInputs& commits,
                                          const SideHistory& history);

/// `precondition_failed` with the reason `stale_revert` if the merge also changes the columns of
/// such a row, or if it is a declaration.
Status correct_overtaken_rows(const OvertakenRows& overtaken, const CorrectedSides& sides,
                              bool has_joins, Draft& draft);

}  // namespace braid::merge::undo
