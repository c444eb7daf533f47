// SPDX-License-Identifier: Apache-2.0
// Changes in commit order: of a whole branch, of one commit, and of one row.
// Threads: any.
#pragma once

#include "braid/history.h"
#include "txn/history/diff.h"

namespace braid::history {

/// Gets a commit and its changes against its first parent, and returns whether to go on. Under row
/// rules, CommitInfo::changes is empty.
using FeedVisitor = std::function<Result<bool>(const CommitInfo&, DiffCursor&)>;
/// Visits the commits that Graph::feed() lists. `selection.position` applies to the first. Returns
/// the cursor after the last one visited. `feed_gap` may also come after some visits.
Result<std::string> visit_feed(const Store& store, const manifest::Root& root,
                               const FeedOptions& options, DiffSelection selection,
                               const FeedVisitor& visit);

/// Graph::feed().
Result<FeedPage> read_feed(const Store& store, const manifest::Root& root,
                           const FeedOptions& options);

/// Gets the commit without its rows, and one row.
using ShownRowVisitor = std::function<Status(const CommitDetail&, RowChange)>;
/// show_commit(), except that `visit` gets the rows instead of the result. The result has them
/// if `visit` is empty, and under row rules.
Result<CommitDetail> visit_commit(const Store& store, const manifest::Root& root,
                                  std::string_view commit, const ShownRowVisitor& visit);

/// The tables that may have the row. In a schemaless graph the id alone identifies it.
Result<std::vector<TableId>> tables_named(const schema::Schema& schema, const RowName& row);

/// Graph::row_history(). It reads the rows from the commits themselves, so it works for history
/// that cleanup has expired, except where a bulk write's files are gone.
Result<RowHistory> row_history(const Store& store, const manifest::Root& root, const RowName& row,
                               const HistoryOptions& options);

}  // namespace braid::history
