// SPDX-License-Identifier: Apache-2.0
// Merges, reverts and schema changes compute no vectors. This function warns of the texts that
// such a commit leaves without a vector, or with one that may belong to another text. It reads the
// plan and not the commit, so a transaction gets the warnings before it commits.
// Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "txn/merge/revision_commit.h"

namespace braid::merge {

enum class VectorGapCause : std::uint8_t { kMerge, kIndex, kSchema };

/// `target` has the rows on which the commit was planned.
Status warn_of_vectors(const history::Store& store, const table::Image& target,
                       const PlannedCommit& planned, VectorGapCause cause,
                       std::vector<std::string>& warnings);

}  // namespace braid::merge
