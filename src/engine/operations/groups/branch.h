// SPDX-License-Identifier: Apache-2.0
// What the operations on branches share with their endpoints.
// Layer: operations. Threads: any.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "braid/graph.h"

namespace braid::ops::branch_group {

BranchOptions branch_options(const WriteOptions& write, const std::string& from = "main");

/// A commit is absent for a branch without commits, and for revisions without a common ancestor.
struct MergeBase {
  std::optional<CommitId> source, target, base;
};
Result<MergeBase> find_merge_base(const Graph& graph, std::string_view source,
                                  std::string_view target);

}  // namespace braid::ops::branch_group
