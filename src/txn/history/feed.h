// SPDX-License-Identifier: Apache-2.0
// Changes in commit order: of a whole branch, and of one row.
// Threads: any.
#pragma once

#include "braid/history.h"
#include "txn/history/store.h"

namespace braid::history {

/// Graph::feed().
Result<FeedPage> read_feed(const Store& store, const manifest::Root& root,
                           const FeedOptions& options,
                           const std::function<Status()>& interrupted = {});

/// Graph::row_history(). It reads the rows from the commits themselves, so it works for history
/// that cleanup has expired, except where a bulk write's files are gone.
Result<RowHistory> row_history(const Store& store, const manifest::Root& root, const RowName& row,
                               const HistoryOptions& options);

}  // namespace braid::history
