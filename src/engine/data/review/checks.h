// SPDX-License-Identifier: Apache-2.0
// Runs the checks of a protected branch on the result of a planned merge.
// Threads: any.
#pragma once

#include <span>
#include <vector>

#include "braid/review.h"
#include "engine/core/access/permit.h"
#include "txn/merge/revision_commit.h"

namespace braid::engine {

/// Fails, with the detail `check`, unless each query is one read that compiles on the snapshot and
/// uses no parameters but $base and $source.
Status validate_checks(const Snapshot& snapshot, std::span<const review::Check> checks);

struct CheckRun {
  /// One for each check.
  std::vector<review::CheckResult> results = {};
  /// Whether the same merge always gives these results. It is false if a check has failed with an
  /// error, has used the clock or a random number, or has called a procedure.
  bool is_repeatable = true;
};

/// `planned` has a merge source, and can be committed afterwards. The
/// graph may be read-only. The error of a query is part of its result. With `warns`, a check that
/// passes on a schemaless graph gets a warning for each of its names that no row has.
Result<CheckRun> run_checks(GraphCore& core, const CallerPointer& caller,
                            const history::CommitView& target, merge::PlannedCommit& planned,
                            std::span<const review::Check> checks, bool warns);

}  // namespace braid::engine
