// SPDX-License-Identifier: Apache-2.0
// What the performance of a merge or a schema change must share with its rehearsal
// (txn/write/rehearsal.h). Without a rehearsal, these functions do nothing.
// Threads: those of the rehearsal.
#pragma once

#include <optional>
#include <span>

#include "braid/merge.h"

namespace braid::merge {

/// The commit decides between a fast-forward and a merge, and computes the values of merge rules
/// from the target as it is then. Neither is compared, nor are the commits that follow an undone
/// one: every write to the branch would change them.
Status foresee_plan(const WriteOptions& options, const MergeResult& plan);
Status foresee_schema(const WriteOptions& options, std::span<const SchemaChange> changes);
/// The commit that the first rehearsal has merged.
std::optional<CommitId> rehearsed_source(const WriteOptions& options);

}  // namespace braid::merge
