// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/join_table.h"

#include "query/datum/temporal.h"

namespace braid::runtime {

std::vector<ColumnPointer> zoned_keys(std::span<const ColumnPointer> keys) {
  std::vector<ColumnPointer> out(keys.begin(), keys.end());
  for (ColumnPointer& key : out) key = datum::assuming_utc(key);
  return out;
}

Status JoinTable::add(const Batch& batch, std::span<const ColumnPointer> keys) {
  BRAID_ASSIGN(const Selection groups, groups_.insert(zoned_keys(keys), batch.size));
  next_row_.insert(next_row_.end(), groups.begin(), groups.end());
  return rows_.append(batch);
}

void JoinTable::seal() {
  first_row_.assign(groups_.size(), GroupTable::kAbsent);
  for (auto row = static_cast<std::uint32_t>(next_row_.size()); row-- > 0;) {
    next_row_[row] = std::exchange(first_row_[next_row_[row]], row);
  }
  for (const Column& key : groups_.keys()) {
    for (std::size_t group = 0; group < first_row_.size(); ++group) {
      if (key.is_null(group)) first_row_[group] = GroupTable::kAbsent;
    }
  }
}

Selection JoinTable::first_matches(std::span<const ColumnPointer> keys, std::size_t size) const {
  Selection out = groups_.find(zoned_keys(keys), size);
  for (std::uint32_t& each : out) each = each == GroupTable::kAbsent ? each : first_row_[each];
  return out;
}

}  // namespace braid::runtime
