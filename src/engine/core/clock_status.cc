// SPDX-License-Identifier: Apache-2.0
#include "engine/core/clock_status.h"

#include <algorithm>

#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "txn/commit/record_time.h"

namespace braid::engine {

Result<std::uint64_t> commit_time_ahead_ms(const Graph& graph) {
  return Permit(graph).run({}, [](GraphCore& core) -> Result<std::uint64_t> {
    BRAID_TRY(core.check_open());
    const auto time = commit::GroupTime::next(core.log());
    return static_cast<std::uint64_t>(time.commit_ms - time.now_ms);
  });
}

Result<std::uint64_t> last_write_ahead_ms(const Graph& graph) {
  return Permit(graph).run({}, [](GraphCore& core) -> Result<std::uint64_t> {
    BRAID_TRY(core.check_open());
    const auto time = commit::GroupTime::next(core.log());
    if (!time.is_behind()) return std::uint64_t{0};
    BRAID_ASSIGN(const std::int64_t last_ms, commit::last_writer_clock_ms(core.log()));
    return static_cast<std::uint64_t>(std::max<std::int64_t>(last_ms - time.now_ms, 0));
  });
}

Result<std::optional<DateTime>> retention_held_at(const Graph& graph, std::int64_t age_ms) {
  return Permit(graph).run({}, [age_ms](GraphCore& core) -> Result<std::optional<DateTime>> {
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    const std::int64_t now_ms = core.log().now_ms();
    BRAID_ASSIGN(const std::int64_t from_ms, writer->retention_time_ms(age_ms));
    if (from_ms + log::kClockSkewMs >= now_ms) return std::optional<DateTime>();
    return std::optional(DateTime{from_ms});
  });
}

}  // namespace braid::engine
