// SPDX-License-Identifier: Apache-2.0
// Sorts the unique entries of a bulk write in bounded memory, and serves them until they are
// applied. Layer: write. Threads: any.
#pragma once

#include <functional>
#include <memory>
#include <span>

#include "storage/fragments/run_file.h"
#include "storage/state/bulk_entries.h"
#include "txn/history/store.h"

namespace braid::write {

/// `sorter` is finished. A record's key is a version prefix, and its payload is the id of the row
/// that takes the value. Records without a payload are skipped.
std::shared_ptr<state::BulkEntries> sorted_unique_entries(
    std::shared_ptr<env::RecordSorter> sorter);

/// The entries of the rows in these files; null if there are none. An error of `go_on` ends the
/// work.
Result<std::shared_ptr<state::BulkEntries>> sort_unique_entries(
    const history::Store& store, std::span<const table::Pin> pins,
    const std::shared_ptr<const schema::Schema>& schema, BranchIncarnation branch,
    const std::function<Status()>& go_on);

}  // namespace braid::write
