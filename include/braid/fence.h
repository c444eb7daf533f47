// SPDX-License-Identifier: Apache-2.0
// Lists and clears the fences of branches and of domain scopes (docs/user/versions/retries.md).
// Each function needs the action `admin`.
//
// Layer: data.
// Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "braid/graph.h"

namespace braid {

/// Either a branch, or a domain and one of its scopes.
struct FenceTarget {
  std::string branch = {};
  std::string domain = {};
  std::string scope = {};
};

struct FenceInfo {
  FenceTarget target;
  Fence fence;
};

struct ClearedFence : FenceInfo {
  /// The pseudonym if the name was erased.
  std::string actor;
  std::string purpose;
  std::int64_t cleared_ms = 0;
  Position position;
};

struct FenceReceipt {
  /// The fence that was removed.
  Fence fence;
  Receipt receipt;
};

/// The fenced branches, then the fenced scopes.
Result<std::vector<FenceInfo>> list_fences(const Graph& graph);

/// Removes a fence. Uses the key, actor and purpose of `options`; a fence or precondition there is
/// a `bad_request`. `not_found` if the target has no fence; `busy` while a multi-graph transaction
/// holds the branch.
Result<FenceReceipt> clear_fence(Graph& graph, const FenceTarget& target,
                                 const WriteOptions& options = {});

/// Newest first. Cleanup removes none of them.
Result<std::vector<ClearedFence>> cleared_fences(const Graph& graph);

}  // namespace braid
