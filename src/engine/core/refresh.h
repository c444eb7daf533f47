// SPDX-License-Identifier: Apache-2.0
// Graph::load() with LoadMode::kRefresh.
// Layer: core. Threads: any.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "braid/graph.h"
#include "braid/progress.h"

namespace braid::engine {

/// Another branch that takes the commit, because the load's own is protected.
struct RefreshDetour {
  std::string branch;
  /// Forks it from the load's branch, if the refresh changes anything. Empty if it exists.
  std::function<Status()> create = {};
};

/// As load_in_stages(). `detour` may be null.
Result<Receipt> refresh_in_stages(Graph& graph, std::vector<LoadSource> sources,
                                  const LoadOptions& options, const ProgressFunction& stages,
                                  std::vector<LoadSource> requested,
                                  const RefreshDetour* detour = nullptr);
/// Records the outcome of a refresh that was refused before refresh_in_stages() was called.
Status record_refusal(Graph& graph, const std::vector<LoadSource>& inputs,
                      const LoadOptions& options, const Error& error);

}  // namespace braid::engine
