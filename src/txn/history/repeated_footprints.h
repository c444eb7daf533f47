// SPDX-License-Identifier: Apache-2.0
// The footprints that a merge or a new branch repeats in its own record.
// Layer: history. Threads: one.
#pragma once

#include <vector>

#include "storage/table/commit_footprint.h"
#include "txn/history/ancestry_index.h"

namespace braid::history {

/// Replaces the look-ups of a footprint by scans, and its rows by entries for any row. That can add
/// conflicts, but hides none.
void widen(table::CommitFootprint& footprint, bool keeps_findings);

/// Widens these kFootprint marks, which are oldest first, until they fit into one record.
Result<std::vector<table::Mark>> within_record(std::vector<table::Mark> marks);

/// Returns the marks that a new fork of `source` must repeat. A branch without a commit of its own
/// is in no fork's lineage, but it may have idle writes.
Result<std::vector<table::Mark>> inherited_marks(const AncestryIndex& index,
                                                 const manifest::Branch& source);

}  // namespace braid::history
