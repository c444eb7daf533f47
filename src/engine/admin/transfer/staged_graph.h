// SPDX-License-Identifier: Apache-2.0
// Creates a graph that needs several commits, in one atomic step.
// Threads: one.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "braid/backup.h"
#include "engine/core/handles.h"

namespace braid::engine::transfer {

/// Calls `fill` with a new graph in the cache directory, and copies that to the destination. The
/// next call deletes what a killed process has left there. Errors: those of `fill` and of
/// copy_graph(); a graph at the destination is reported before `fill` runs. A clone is no more
/// open than its origin, and any other graph is private.
Result<CopyReport> create_staged_graph(const std::string& destination, std::string_view schema,
                                       const std::string& actor, const CopyOptions& options,
                                       const std::function<Status(Graph&)>& fill,
                                       const Descent* descent = nullptr);

}  // namespace braid::engine::transfer
