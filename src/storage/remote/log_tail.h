// SPDX-License-Identifier: Apache-2.0
// Finds the end of a busy shared log, and fetches its new entries, in one round trip.
// Threads: any.
#pragma once

#include <cstdint>

#include "base/env/worker.h"
#include "storage/remote/log_mirror.h"

namespace braid::shared {

/// As read_head_after(): the result is not before any entry that existed when the call began. It
/// asks for about `expected_records` new records without knowing that they exist, and adds the
/// entries that it gets to the mirror.
Result<EntryHeader> read_tail(store::LogStore& store, env::Workers& workers, LogMirror& mirror,
                              const EntryHeader& known, std::uint64_t expected_records);

}  // namespace braid::shared
