// SPDX-License-Identifier: Apache-2.0
#include "storage/state/bulk_entries.h"

#include <utility>

#include "storage/state/keys.h"

namespace braid::state {

Status BulkWrite::for_each_batch(
    const std::function<Status(std::vector<StateWrite>)>& visit) const {
  constexpr std::size_t kBatchBytes = std::size_t{512} << 10U;
  std::vector<StateWrite> batch;
  std::size_t bytes = 0;
  BRAID_TRY(entries->scan([&](BulkEntries::Entry entry) -> Status {
    entry.version_prefix += version_suffix(entry.position.value_or(position));
    bytes += sizeof(StateWrite) + entry.version_prefix.size() + entry.value.size();
    batch.push_back({std::move(entry.version_prefix), std::move(entry.value)});
    if (bytes < kBatchBytes) return Unit{};
    bytes = 0;
    return visit(std::exchange(batch, {}));
  }));
  if (batch.empty()) return Unit{};
  return visit(std::move(batch));
}

Status apply_bulk_writes(std::vector<BulkWrite>& writes, State& state) {
  for (; !writes.empty(); writes.pop_back()) {
    BRAID_TRY(writes.back().for_each_batch(
        [&](const std::vector<StateWrite>& batch) { return state.apply(batch, state.applied()); }));
    writes.back().entries->release();
  }
  return Unit{};
}

bool is_early_entry(std::string_view key, Position applied) {
  if (!key.starts_with(static_cast<char>(KeyFamily::unique))) return false;
  const auto decoded = decode_unique_key(key);
  return decoded && decoded->position > applied;
}

}  // namespace braid::state
