// SPDX-License-Identifier: Apache-2.0
// Finds the requests of one branch without reading those of others (docs/formats/review.md).
//
// The keys of unfinished requests begin with their source. A branch other than main, which cannot
// be deleted, is also noted when it first becomes a target. Earlier releases open requests without
// that, so the notes count only while they name the highest request number.
// Threads: as the arguments.
#pragma once

#include <cstdint>
#include <vector>

#include "txn/domain/entry_buffer.h"

namespace braid::domain {

/// For the opening of a request, after which the highest number is `last`. `view` is that of
/// `entries`.
Status note_request_target(const commit::DomainView& view, BranchIncarnation target,
                           std::uint64_t last, EntryBuffer& entries);

/// The unfinished_requests() from or to a branch. It reads all only if the branch has been a
/// target.
Result<std::vector<std::uint64_t>> requests_of_branch(const commit::DomainView& view,
                                                      BranchIncarnation branch);

}  // namespace braid::domain
