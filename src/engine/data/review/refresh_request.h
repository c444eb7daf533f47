// SPDX-License-Identifier: Apache-2.0
// A refresh that opens a merge request if its branch is protected.
// Threads: any.
#pragma once

#include <string>
#include <vector>

#include "braid/graph.h"
#include "braid/progress.h"

namespace braid::engine {

/// The branch whose sources a refresh of `options.branch` continues. That is the branch of the
/// actor's open request, if there is one.
std::string refreshed_branch(const Graph& graph, const WriteOptions& options);

/// As refresh_in_stages(). While the actor's request of an earlier refresh is open, it adds to
/// that.
Result<Receipt> refresh_or_request(Graph& graph, std::vector<LoadSource> sources,
                                   const LoadOptions& options, const ProgressFunction& stages,
                                   std::vector<LoadSource> requested);

}  // namespace braid::engine
