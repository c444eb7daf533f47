// SPDX-License-Identifier: Apache-2.0
// The memory that a merge or a schema change divides among its buffers.
// Layer: write. Threads: as the arguments.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/env/real.h"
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

}  // namespace braid::write
