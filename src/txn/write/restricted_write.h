// SPDX-License-Identifier: Apache-2.0
// Writes by a caller with row rules. The builders in `table` check the rows themselves.
// Layer: write. Threads: pure functions.
#pragma once

#include <memory>
#include <span>

#include "txn/commit/prepared_change.h"
#include "txn/history/store.h"
#include "txn/write/gateway.h"

namespace braid::write {

/// `denied` if the method or one of the operations needs rows that the caller may not see.
Status check_restricted_write(const history::Store& store, const Caller* caller, Method method,
                              std::span<const DomainRequest> operations);

/// A build that applies the filter to every image that it is given, also in the sequencer, and adds
/// the rows that the filter tested to its read set.
commit::BuildFunction restricted_build(commit::BuildFunction build,
                                       std::shared_ptr<const table::RowFilter> filter);

}  // namespace braid::write
