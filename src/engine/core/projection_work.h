// SPDX-License-Identifier: Apache-2.0
// Lets a caller that waits for projections show how far they are.
// Layer: core. Threads: any.
#pragma once

#include <functional>
#include <optional>

#include "braid/graph.h"
#include "braid/progress.h"

namespace braid::engine {

/// The work that is running, also in the background. Its stage is the name of a projection.
using ProjectionWork = std::function<std::optional<Progress>()>;

/// Needs what advance_projections() needs. The result must not outlive `graph`.
Result<ProjectionWork> projection_work(const Graph& graph);

}  // namespace braid::engine
