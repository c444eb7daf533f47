// SPDX-License-Identifier: Apache-2.0
// Graph::load() for a caller that shows its progress.
// Layer: core. Threads: any.
#pragma once

#include <vector>

#include "braid/graph.h"
#include "braid/progress.h"

namespace braid::engine {

/// `stages` may be empty. It reports the work that follows LoadOptions::progress.
/// `requested`: see write::commit_load().
Result<Receipt> load_in_stages(Graph& graph, std::vector<LoadSource> sources,
                               const LoadOptions& options, const ProgressFunction& stages,
                               std::vector<LoadSource> requested = {});

}  // namespace braid::engine
