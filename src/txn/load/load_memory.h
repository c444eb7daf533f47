// SPDX-License-Identifier: Apache-2.0
// How a load divides the memory that it may take.
// Threads: pure functions.
#pragma once

#include <cstdint>

#include "txn/load/planned_rows.h"
#include "txn/write/writer.h"

namespace braid::write {

// Parts of the memory that a load may take: for rows that wait, pieces that are being built, sorted
// records, the ids of nodes, keys of the footprint.
inline constexpr std::uint64_t kBaseBytes = std::uint64_t{16}
                                            << 20;  // of the process, whatever it loads
static_assert(kBaseBytes < kLoadMemoryBytesMin);
inline constexpr std::uint64_t kShares = 16;
inline constexpr std::uint64_t kRowsShare = 3;
inline constexpr std::uint64_t kPiecesShare = 6;
inline constexpr std::uint64_t kSortedShare = 2;
inline constexpr std::uint64_t kIdsShare = 3;
inline constexpr std::uint64_t kKeysShare = 1;
static_assert(kRowsShare + kPiecesShare + kSortedShare + kIdsShare + kKeysShare < kShares);
// For a step before or after the pieces.
inline constexpr std::uint64_t kStepShare = kPiecesShare + kSortedShare + kIdsShare;

inline std::uint64_t share_of(const LoadOptions& options, std::uint64_t shares) {
  return (options.memory_bytes - kBaseBytes) / kShares * shares;
}

inline StepLimits step_limits(const Writer& writer, const LoadOptions& options,
                              const base::Budget& budget, ProgressCounter& stages) {
  const std::uint64_t bytes = share_of(options, kStepShare);
  const std::uint64_t forced_bytes = writer.options().load.rows_bytes;
  return {bytes, forced_bytes != 0 ? forced_bytes : bytes / 8 * 7, writer.env().random.u64(),
          [&writer, &budget]() -> Status {
            BRAID_TRY(budget.poll());
            return writer.check_open();
          },
          stages};
}

inline std::uint64_t waiting_rows_bytes(const Writer& writer, const LoadOptions& options) {
  const std::uint64_t forced_bytes = writer.options().load.rows_bytes;
  return forced_bytes != 0 ? forced_bytes : share_of(options, kRowsShare);
}

}  // namespace braid::write
