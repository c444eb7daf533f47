// SPDX-License-Identifier: Apache-2.0
// History under row-level security. A commit's record says what was written, not what became
// visible, so these functions compare the restricted images before and after the commit.
// Threads: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "txn/history/ancestry.h"
#include "txn/history/history.h"

namespace braid::history {

/// Empty if the commit or its parent can no longer be read. Errors: those of the budget.
Result<std::vector<TypeChange>> visible_totals(const Store& store, const manifest::Root& root,
                                               const ReadCommit& read);

/// The rows of Graph::show(). `history_reclaimed`.
Result<std::vector<RowChange>> visible_changes(const Store& store, const manifest::Root& root,
                                               const ReadCommit& read);

/// The history of a row of one table, from the commit `at` back. `limit` 0: all.
Result<RowHistory> visible_row_history(const Store& store, const manifest::Root& root, Revision at,
                                       TableId table, const RowName& row, std::uint64_t limit);

/// Whether the commits after `since` may have hidden a row that the branch showed then, or deleted
/// one from it that had rules. `history_reclaimed` if that version has expired.
Result<bool> may_have_hidden_rows(const Store& store,
                                  const std::shared_ptr<const manifest::Root>& root,
                                  const manifest::Branch& branch, Position since);

}  // namespace braid::history
