// SPDX-License-Identifier: Apache-2.0
// The public API of a graph that a test has opened on a machine of its own.
#pragma once

#include "braid/graph.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"

namespace braid::engine {

/// A handle without restrictions.
inline Graph handle_of(GraphCore& core) { return Handles::graph(core.shared_from_this()); }

}  // namespace braid::engine
