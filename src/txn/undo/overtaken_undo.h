// SPDX-License-Identifier: Apache-2.0
// Corrects the merge of an undo that other work has overtaken.
//
// An undo on one side deletes Ann's row. The other side has Bob, who found the same row, and the
// merge that brought Ann and Bob together wrote nothing. The three recorded versions of the row
// cannot show that it must stay. So they are computed again without the omitted commits, and the
// merge of those versions replaces the merge of the recorded ones.
// Threads: one.
#pragma once

#include "txn/merge/merge_plan.h"

namespace braid::merge::undo {

/// Reads no commit unless one side has an undo, and the other a merge or an undo. If the rows
/// cannot be computed again, those conflict that the other side has written too. It fails if that
/// is unknown. The correction fails with the reason `stale_revert` if the merge also changes the
/// columns of such a row, or if it is a declaration.
Result<RowCorrection> find_overtaken_rows(const history::Store& store, const MergeInputs& commits,
                                          const SideHistory& history);

}  // namespace braid::merge::undo
