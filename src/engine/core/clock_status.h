// SPDX-License-Identifier: Apache-2.0
// What the operator is told about a graph's clock. It reveals no data, so it needs no permission.
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>

#include "braid/graph.h"

namespace braid::engine {

/// How far the last commit time is ahead of the clock; 0 if it is not.
Result<std::uint64_t> commit_time_ahead_ms(const Graph& graph);
/// The same for the clock that the last write used.
Result<std::uint64_t> last_write_ahead_ms(const Graph& graph);
/// The time that retention would count `age_ms` back from, if that is not the present. The graph
/// must be open for writing.
Result<std::optional<DateTime>> retention_held_at(const Graph& graph, std::int64_t age_ms);

}  // namespace braid::engine
