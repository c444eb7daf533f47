// SPDX-License-Identifier: Apache-2.0
// Which domain data a caller with row rules may read and change.
// Threads: any.
#pragma once

#include <string_view>

#include "braid/graph_types.h"
#include "txn/history/store.h"

namespace braid::history {

/// `denied` if the caller, which may be null, has a row policy. `what` completes "cannot ...".
Status require_all_rows(const Caller* caller, std::string_view what);

/// Whether the domain holds nothing that is derived from graph rows or attached to them.
bool is_independent_of_rows(std::string_view domain);

// For a caller with a row policy, these refuse the other domains, except the series of visible
// nodes.
Status check_domain_change(const Store& store, const Caller* caller, const DomainRequest& request);
Result<QueryResult> filter_domain_read(const Store& store, const Caller* caller,
                                       const DomainRequest& request, Result<QueryResult> result);

}  // namespace braid::history
