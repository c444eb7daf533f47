// SPDX-License-Identifier: Apache-2.0
// Protects the commits on the branch of a work attempt, which is deleted when its lease ends.
// Layer: data.
#pragma once

#include "braid/work.h"

namespace braid::work {

/// `precondition_failed` if the attempt still runs and has committed to its branch, unless that
/// has an open merge request.
Status check_nothing_to_merge(Graph& graph, const std::string& tenant, const Ticket& ticket);

/// Opens a merge request from the attempt's branch into `options.branch`, and finishes the item in
/// the same record. If such a request is open already, or the branch has no commit, it only
/// finishes the item. If the target has a merge queue, the item instead waits for the merge.
Result<Receipt> finish_with_request(Graph& graph, const std::string& tenant, const Ticket& ticket,
                                    const WriteOptions& options);

}  // namespace braid::work
