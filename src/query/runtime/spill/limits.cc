// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/spill/limits.h"

#include <algorithm>

#include "base/env/cap.h"
#include "base/env/spill_space.h"
#include "query/plan/analysis.h"

namespace braid::runtime::spill {

bool can_spill(const algebra::Operator& op) {
  return algebra::is<algebra::Sort, algebra::Join, algebra::Aggregate, algebra::Distinct>(op);
}

std::size_t count_operators(std::span<const algebra::Operator> relation) {
  std::size_t count = 0;
  for (const algebra::Operator& op : relation) {
    algebra::visit_all(
        op, {[&](const algebra::Operator& each) { count += can_spill(each) ? 1U : 0U; }});
  }
  return count;
}

bool is_memory_error(const Error& error) {
  const std::string* const resource = error.detail("resource");
  return resource != nullptr && *resource == "query_memory_bytes";
}

std::uint64_t memory_share(Context& context) {
  Spilling& state = context.spilling;
  if (state.operators == 0) state.operators = std::max<std::size_t>(count_operators(state.plan), 1);
  constexpr std::uint64_t kBytesMin = 1024;
  constexpr env::Cap kBytesMax{UINT64_MAX, kBytesMin, env::Beyond::kSpills};
  return std::clamp(context.budget.bytes_max() / (8 * state.operators), kBytesMin, kBytesMax());
}

Status check_disk_room(const Context& context, std::uint64_t bytes) {
  const std::uint64_t limit =
      std::min(context.request.temporary_bytes_max, env::spill_space().bytes_max.load());
  bytes += context.spilling.file_bytes;
  if (bytes <= limit) return Unit{};
  return Error(ErrorCode::resource_limit,
               "the query exceeds its limits on memory and on temporary files; ask for fewer rows, "
               "or raise one of the limits")
      .with("resource", "query_temporary_bytes")
      .with("limit", limit)
      .with("actual", bytes);
}

}  // namespace braid::runtime::spill
