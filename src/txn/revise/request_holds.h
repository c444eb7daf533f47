// SPDX-License-Identifier: Apache-2.0
// A request whose conflicts are being resolved holds the rows that it changes, so that the merge
// queue does not void that work (docs/user/versions/merge-requests.md).
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "braid/review_types.h"
#include "txn/domain/review/review_records.h"
#include "txn/history/branches.h"

namespace braid::merge {

/// The request that holds a row which this open one changes, and took its hold first; or 0.
Result<std::uint64_t> holder_of_rows(const history::Store& store, const manifest::Root& root,
                                     const domain::StoredRequest& request);

review::Blocker held_blocker(std::uint64_t holder);

/// For the resolution of conflicts in a merge of `merged` into `branch`: the operation that takes
/// the hold, if the opposite merge is requested from a queue. `precondition_failed` {reason:
/// "held", request, holder}.
Result<std::optional<DomainRequest>> hold_operation(const history::Store& store,
                                                    const history::CommitView& branch,
                                                    std::string_view merged);

}  // namespace braid::merge
