// SPDX-License-Identifier: Apache-2.0
// Closes the merge requests of a branch that is deleted, and keeps their commits readable.
//
// A merge closes them in its own record. The record of a plain deletion cannot, so they are closed
// first: a crash then leaves a branch that can be deleted again, and no close without an event.
// Threads: any.
#pragma once

#include <string_view>
#include <vector>

#include "txn/write/writer.h"

namespace braid::merge {

/// Graph::delete_branch().
Result<BranchReceipt> delete_branch(const write::Writer& writer, std::string_view name,
                                    const BranchOptions& options);

/// Appends `review.close` for each open request of the branch that `operations` do not end.
Status append_closes(const write::Gateway& gateway, const manifest::Root& root,
                     const manifest::Branch& deleted, const WriteOptions& who,
                     std::vector<DomainRequest>& operations);
/// Does nothing if the deletion is going to be refused.
Status close_before_deletion(const write::Gateway& gateway, const manifest::Branch& branch,
                             const WriteOptions& who);
/// For requests that were opened during the deletion. If it fails, they still count as closed.
void close_late_requests(const write::Gateway& gateway, const manifest::Branch& deleted,
                         const WriteOptions& who);

}  // namespace braid::merge
