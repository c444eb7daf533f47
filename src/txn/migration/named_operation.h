// SPDX-License-Identifier: Apache-2.0
// Commits the statements that create or drop indexes and constraints.
// Threads: as commit_revision().
#pragma once

#include <functional>
#include <span>

#include "base/util/hash.h"
#include "storage/schema/named_edit.h"
#include "txn/merge/revision_commit.h"
#include "txn/write/writer.h"

namespace braid::merge {

/// The indexes and constraints that only one of the two has.
StatementCounts count_named_changes(const schema::Document& before, const schema::Document& after);

/// Returns what a transaction's reads depend on at this head, or fails if they give other results.
using ReadsCheck = std::function<Result<table::Footprint>(const history::CommitView& head)>;

/// Applies the edits to the branch's newest schema, and checks the stored rows against the result.
/// There is no commit if the schema stays the same. The result has warnings and counts.
/// `store` carries the budget. Requires: the caller may change the schema.
Result<StatementResult> commit_named_edits(const write::Gateway& gateway,
                                           const history::Store& store,
                                           std::span<const schema::NamedEdit> edits,
                                           const base::Digest& request, const WriteOptions& options,
                                           const ReadsCheck& check_reads = {});

}  // namespace braid::merge
