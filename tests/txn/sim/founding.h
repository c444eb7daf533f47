// SPDX-License-Identifier: Apache-2.0
// Graphs as others made them, with their first rows: most universes begin with one of these, and
// make none. Each is made once in a process, and its disk is copied on write.
// Threads: the scheduler's, while it does not run.
#pragma once

#include <cstdint>
#include <memory>

#include "braid/graph.h"
#include "engine/core/graph_core.h"
#include "support/sim_file_system.h"
#include "support/sim_time.h"

namespace braid::sim {

inline constexpr const char* kGraphPath = "/graph";

/// Small numbers send small changes the ways of large ones.
engine::CoreOptions any_options(env::Xoshiro256& chance);

struct Founded {
  /// Its process ended, or died.
  std::unique_ptr<const env::SimFileSystem> disk;
  /// Of the first load, whose key is "k0".
  Receipt receipt;
};

/// There are so many.
inline constexpr std::uint64_t kFoundings = 64;
const Founded& founded(std::uint64_t number);

}  // namespace braid::sim
