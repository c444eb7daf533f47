// SPDX-License-Identifier: Apache-2.0
// The rows that a commit wrote, from its record and from the fragments that it pins.
// Threads: pure functions.
#pragma once

#include <functional>
#include <memory>

#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "storage/table/layers.h"
#include "txn/commit/record.h"

namespace braid::commit {

/// The rows that are in a commit's record. `corrupt` unless they are a change set of this schema.
Result<table::ChangeSet> inline_rows_of(const log::Record& record, const schema::Schema& schema);

/// `corrupt` if the schema has no such table; else the errors of FragmentSource::fragment().
Result<std::shared_ptr<const table::Fragment>> open_pinned(
    const table::Pin& pin, const std::shared_ptr<const schema::Schema>& schema,
    const table::FragmentSource& fragments);

/// Returns false to stop. A removed row has no values.
using RowVisitor = std::function<bool(TableId, table::RowImage&&, bool is_removed)>;
/// Visits what the branch's commits after `since` wrote to these tables. False if it was stopped.
Result<bool> visit_rows_since(Position since, BranchIncarnation branch,
                              const std::set<TableId>& tables, const manifest::Root& root,
                              const log::CommitLog& log, const table::FragmentSource& fragments,
                              const RowVisitor& visit);

}  // namespace braid::commit
