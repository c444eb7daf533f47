// SPDX-License-Identifier: Apache-2.0
// The memory that a load, a merge or a schema change divides among its buffers.
// Layer: write. Threads: as the arguments.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/env/real.h"
#include "storage/table/index_definition.h"
#include "txn/history/store.h"

namespace braid::write {

/// It has a minimum, so a very small budget fails instead of causing very small files.
inline std::uint64_t working_bytes(const history::Store& store) {
  constexpr std::uint64_t kBytesMin = std::uint64_t{2} << 20U;
  const std::uint64_t allowed = store.budget ? store.budget->bytes_max() : UINT64_MAX;
  return std::max(kBytesMin, std::min(allowed, env::memory_bytes() / 2));
}

inline Status grow_to(history::Charge& memory, std::uint64_t bytes) {
  return bytes > memory.bytes() ? memory.grow(bytes - memory.bytes()) : Status(Unit{});
}

/// An estimate of the memory that the statistics and indexes of a fragment need while it is
/// written.
struct FragmentCost {
  explicit FragmentCost(const schema::RecordType& type) {
    if (std::ranges::any_of(table::indexes_of(type), &table::IndexDefinition::has_files))
      per_row = 96;
    if (!type.indexes.empty() || !type.uniques.empty()) per_packed_byte = 3;
    if (type.is_schemaless) per_packed_byte = 6;
  }
  std::uint64_t bytes(std::uint64_t rows, std::uint64_t packed_bytes) const {
    return per_row * rows + per_packed_byte * packed_bytes;
  }
  std::uint64_t per_row = 48;
  std::uint64_t per_packed_byte = 1;
};

}  // namespace braid::write
